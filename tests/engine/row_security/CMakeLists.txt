# SPDX-License-Identifier: Apache-2.0
braid_test(row_security LAYERS engine LABELS unit)
braid_label_tests(row_security threads writes fast_paths)
