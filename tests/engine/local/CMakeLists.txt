# SPDX-License-Identifier: Apache-2.0
braid_test(local_suite LAYERS local LABELS unit)
