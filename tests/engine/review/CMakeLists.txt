# SPDX-License-Identifier: Apache-2.0
braid_test(review_suite LAYERS engine LABELS unit sanitize)
