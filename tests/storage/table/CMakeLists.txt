# SPDX-License-Identifier: Apache-2.0
braid_test(table_suite LAYERS table LABELS unit)
