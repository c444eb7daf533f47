# SPDX-License-Identifier: Apache-2.0
braid_test(statements_suite LAYERS engine LABELS unit)
braid_label_tests(statements_suite threads conflicts cursors)

add_test(NAME statements.differential
  COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/differential_test.py)
set_tests_properties(statements.differential PROPERTIES LABELS "process;statements;threads" TIMEOUT 1800
  ENVIRONMENT "BRAID_TCK_DRIVER=$<TARGET_FILE:tck_driver>;PYTHONDONTWRITEBYTECODE=1;PYTHONPATH=${PROJECT_SOURCE_DIR}/tests/query/tck")

add_test(NAME statements.large_graph
  COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/large_graph_test.py)
set_tests_properties(statements.large_graph PROPERTIES LABELS "process;statements;threads" TIMEOUT 1800
  ENVIRONMENT "BRAID_BINARY=$<TARGET_FILE:braid>;PYTHONDONTWRITEBYTECODE=1;PYTHONPATH=${PROJECT_SOURCE_DIR}/tests/clients/cli")

braid_label_tests(statements_suite sanitize)
braid_label_tests(statements sanitize differential)
if(BRAID_SANITIZE)
  set_property(TEST statements.differential APPEND PROPERTY ENVIRONMENT BRAID_STATEMENT_SEEDS=6)
endif()
