# SPDX-License-Identifier: Apache-2.0
braid_test(log_suite LAYERS log LABELS unit)
braid_label_tests(log_suite threads beside_recovery)
braid_label_tests(log_suite slow crash damage meddling)
