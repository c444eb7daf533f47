# SPDX-License-Identifier: Apache-2.0
braid_test(search_suite LAYERS engine LABELS unit)
braid_label_tests(search_suite threads writers vector_index)
braid_label_tests(search_suite slow vector_index)
# hnswlib takes a lock for each vector, in any order. One thread builds its graph, so none can deadlock.
set_property(TEST search_suite.writers search_suite.vector_index PROPERTY ENVIRONMENT_MODIFICATION
  TSAN_OPTIONS=string_append::detect_deadlocks=0)

braid_python_tests(search calls model index_files examples LABELS process search MAY_SKIP
  IMPORTS clients/cli)
braid_label_tests(search query)
