# SPDX-License-Identifier: Apache-2.0
braid_test(budget_suite LAYERS engine LABELS unit)
