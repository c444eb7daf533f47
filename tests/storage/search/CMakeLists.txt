# SPDX-License-Identifier: Apache-2.0
braid_test(search_suite LAYERS engine LABELS unit)
braid_label_tests(search_suite threads writers vector_index)
braid_label_tests(search_suite slow vector_index)
# hnswlib takes a lock for each vector, in any order. One thread builds its graph, so none can deadlock.
set_property(TEST search_suite.writers search_suite.vector_index PROPERTY ENVIRONMENT_MODIFICATION
  TSAN_OPTIONS=string_append::detect_deadlocks=0)

foreach(name IN ITEMS calls model index_files examples)
  add_test(NAME search.${name} COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/${name}_test.py)
  set_tests_properties(search.${name} PROPERTIES LABELS "process;search" TIMEOUT 900 SKIP_RETURN_CODE 77
    ENVIRONMENT "BRAID_BINARY=$<TARGET_FILE:braid>;PYTHONDONTWRITEBYTECODE=1;PYTHONPATH=${PROJECT_SOURCE_DIR}/tests/clients/cli")
endforeach()
braid_label_tests(search query)
