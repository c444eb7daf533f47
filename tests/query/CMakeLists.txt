# SPDX-License-Identifier: Apache-2.0
braid_test(query LAYERS exec LABELS exec)
braid_label_tests(query slow differential)
