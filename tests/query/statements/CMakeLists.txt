# SPDX-License-Identifier: Apache-2.0
braid_test(statements_suite LAYERS engine LABELS unit)
braid_label_tests(statements_suite threads conflicts cursors)

set(options LABELS process statements threads TIMEOUT 1800)
braid_python_tests(statements differential ${options} IMPORTS query/tck NO_BINARY
  ENVIRONMENT BRAID_TCK_DRIVER=$<TARGET_FILE:tck_driver>)
braid_python_tests(statements large_graph ${options} IMPORTS clients/cli)

braid_label_tests(statements_suite sanitize)
braid_label_tests(statements sanitize differential)
if(BRAID_SANITIZE)
  set_property(TEST statements.differential APPEND PROPERTY ENVIRONMENT BRAID_STATEMENT_SEEDS=6)
endif()
