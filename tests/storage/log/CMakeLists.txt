# SPDX-License-Identifier: Apache-2.0
braid_test(log_suite LAYERS log remote LABELS unit)
braid_label_tests(log_suite threads beside_recovery)
braid_label_tests(log_suite slow crash damage meddling)
braid_python_test(storage.log_conformance ${PROJECT_SOURCE_DIR}/tests/storage/remote/services.py
  ARGS -- $<TARGET_FILE:${test_program}> --file=tests/storage/log/conformance_test.cc
  LABELS process storage MAY_SKIP NO_BINARY)
