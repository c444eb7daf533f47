# SPDX-License-Identifier: Apache-2.0
braid_test(callers LAYERS domain engine policy cluster LABELS unit)
braid_label_tests(callers threads)
if(TARGET braid)
  find_package(Python3 REQUIRED COMPONENTS Interpreter)
  add_test(NAME cli.policy COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/policy_test.py)
  set_tests_properties(cli.policy PROPERTIES LABELS process TIMEOUT 900 ENVIRONMENT
    "BRAID_BINARY=$<TARGET_FILE:braid>;PYTHONDONTWRITEBYTECODE=1;PYTHONPATH=${PROJECT_SOURCE_DIR}/tests/clients/cli")
endif()
