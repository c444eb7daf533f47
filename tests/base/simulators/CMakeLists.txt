# SPDX-License-Identifier: Apache-2.0
braid_test(simulators ALONE LAYERS env LABELS unit layer)
braid_label_tests(simulators threads sim_time)
