# SPDX-License-Identifier: Apache-2.0
# The checks of tools/ are tested on small trees with planted faults, the scripts that count and
# choose tests on small reports.
braid_python_tests(tools checks lint reference scripts tiers LABELS tools TIMEOUT 300 NO_BINARY
  ENVIRONMENT BRAID_BUILD_DIR=${PROJECT_BINARY_DIR})
