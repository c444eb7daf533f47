# SPDX-License-Identifier: Apache-2.0
braid_test(multi_graph_suite LAYERS engine LABELS unit)
# Each *_test.py drives `braid transaction`.
if(TARGET braid)
  if(TARGET backup_striker)
    set(environment BRAID_STRIKER=$<TARGET_FILE:backup_striker>)
  endif()
  braid_python_tests(multi_graph LABELS process multi_graph MAY_SKIP ENVIRONMENT ${environment})
  braid_label_tests(multi_graph txn)
  braid_label_tests(multi_graph server server)
endif()
