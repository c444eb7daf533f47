# SPDX-License-Identifier: Apache-2.0
# How other databases broke, by the numbers of the design's list of situations: each file a group of them.
braid_test(situations LAYERS engine LABELS unit)
