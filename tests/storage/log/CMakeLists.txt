# SPDX-License-Identifier: Apache-2.0
braid_test(log_suite LAYERS log remote LABELS unit)
braid_label_tests(log_suite threads beside_recovery)
braid_label_tests(log_suite slow crash damage meddling)
add_test(NAME storage.log_conformance
  COMMAND Python3::Interpreter ${PROJECT_SOURCE_DIR}/tests/storage/remote/services.py --
    $<TARGET_FILE:log_suite_test> --file=tests/storage/log/conformance_test.cc)
set_tests_properties(storage.log_conformance PROPERTIES LABELS "process;storage" TIMEOUT 900 SKIP_RETURN_CODE 77)
