# SPDX-License-Identifier: Apache-2.0
braid_test(marks_suite LAYERS engine LABELS unit txn query)
