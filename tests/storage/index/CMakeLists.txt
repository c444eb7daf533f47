# SPDX-License-Identifier: Apache-2.0
braid_test(index_suite LAYERS engine LABELS unit)
