# SPDX-License-Identifier: Apache-2.0
braid_test(callers JOIN engine LAYERS domain engine policy cluster LABELS unit)
braid_label_tests(callers threads)
if(TARGET braid)
  braid_python_tests(cli policy IMPORTS clients/cli)
endif()
