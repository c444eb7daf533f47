# SPDX-License-Identifier: Apache-2.0
braid_test(schema_suite LAYERS schema LABELS unit)
braid_label_tests(schema_suite slow schema_roundtrip)
