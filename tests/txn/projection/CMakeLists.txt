# SPDX-License-Identifier: Apache-2.0
braid_test(projection_suite LAYERS engine LABELS unit)
braid_label_tests(projection_suite threads runner)
