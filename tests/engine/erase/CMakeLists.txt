# SPDX-License-Identifier: Apache-2.0
braid_test(erase_suite LAYERS engine LABELS unit)
