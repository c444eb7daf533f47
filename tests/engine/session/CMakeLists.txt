# SPDX-License-Identifier: Apache-2.0
braid_test(session_suite ALONE LAYERS engine LABELS unit slow extended)
# The test counts allocations. Unlike a replaced operator new, this works under sanitizers.
target_link_options(session_suite_test PRIVATE LINKER:--wrap=_Znwm)
