# SPDX-License-Identifier: Apache-2.0
braid_test(load_schema_suite LAYERS engine LABELS unit txn)
