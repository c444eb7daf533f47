# SPDX-License-Identifier: Apache-2.0
# Tests of the Python package.
if(NOT TARGET braid_python)
  return()
endif()
add_dependencies(braid_python braid_c)  # the type matrix loads it
set(options LABELS process python PACKAGE MAY_SKIP IMPORTS support
  ENVIRONMENT BRAID_C_LIBRARY=$<TARGET_FILE:braid_c>)
braid_python_tests(python ${options})
braid_python_test(python.tour ${PROJECT_SOURCE_DIR}/examples/tour.py ${options})
braid_label_tests(python storage census column_loads float_lists indexes kept_keys kept_keys_model large_batches large_values rankings shapes shredded_history shredded_properties shredded_shapes shredded_storage)
braid_label_tests(python formats border census column_loads declared_types endpoints loading matrix plans refresh wide_tables)
braid_label_tests(python txn assessments census clones clones_kills clones_large clones_model column_loads conflicts constraints corrections declarations derived edits endings finders identity inbox join kept_keys large_values merges plans proposals refresh rules shredded_history shredded_storage stale teamwork undo undo_model write_paths)
braid_label_tests(python query algorithm_defaults apoc census column_types declarations derived familiar float_lists gds_catalog gds_equations gds_options indexes inner_statements label_order labels library patterns points rankings round_trips shapes shredded_properties values)
braid_label_tests(python engine assessments census clones clones_model conflicts declarations fork imports operation_procedures process progress proposals queue requests sharing wording)
braid_label_tests(python server graph open progress serve sharing)
