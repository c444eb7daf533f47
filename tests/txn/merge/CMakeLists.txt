# SPDX-License-Identifier: Apache-2.0
braid_test(merge_suite LAYERS engine LABELS unit)
braid_label_tests(merge_suite threads concurrent_merge later_writes)
braid_label_tests(merge_suite sanitize)
if(BRAID_SANITIZE)
  set_property(TEST merge_suite.random_history APPEND PROPERTY ENVIRONMENT BRAID_MERGE_CASES=80)
  set_property(TEST merge_suite.criss_cross APPEND PROPERTY ENVIRONMENT BRAID_MERGE_CASES=4)
  set_property(TEST merge_suite.bulk_history APPEND PROPERTY ENVIRONMENT BRAID_MERGE_CASES=30)
endif()
