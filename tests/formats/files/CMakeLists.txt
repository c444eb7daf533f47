# SPDX-License-Identifier: Apache-2.0
# The program reads and writes files.
set(options LABELS process formats MAY_SKIP IMPORTS clients/cli)
braid_python_tests(files cell_forms csv_input published_text export export_reload graph_files
  inference input later_loads load mapping stored_options table_shapes table_structure
  written_values ${options})
braid_python_test(files.sqlite sqlite_input_test.py ${options})
braid_python_test(files.xlsx xlsx_input_test.py ${options})
braid_python_test(files.arrow columnar_input_test.py ARGS Arrow ${options})
braid_python_test(files.parquet columnar_input_test.py ARGS Parquet ${options})
if(NOT BRAID_DUCKDB_FOUND)
  set_tests_properties(files.parquet PROPERTIES DISABLED ON)
endif()
