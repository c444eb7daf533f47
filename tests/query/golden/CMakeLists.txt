# SPDX-License-Identifier: Apache-2.0
braid_test(golden LAYERS operations LABELS unit)
