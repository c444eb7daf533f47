# SPDX-License-Identifier: Apache-2.0
braid_test(packed JOIN storage LAYERS columns LABELS unit columns)
