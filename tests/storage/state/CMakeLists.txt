# SPDX-License-Identifier: Apache-2.0
# The state as a whole: one suite for memory and RocksDB, damage to its files, readers beside an
# applier. The parts (keys, overlay) are tested beside their code.
file(GLOB sources CONFIGURE_DEPENDS *.cc)
list(FILTER sources EXCLUDE REGEX "/rocks_preemption_test\\.cc$")
braid_test(state_suite SOURCES ${sources} LAYERS state LABELS unit)
braid_label_tests(state_suite slow rocks_size)
braid_label_tests(state_suite extended rocks_size)
if(NOT BRAID_SANITIZE)  # a sanitizer has its own pthread_mutex_unlock
  braid_test(state_preemption ALONE SOURCES rocks_preemption_test.cc LAYERS state LIBS ${CMAKE_DL_LIBS} LABELS unit)
else()
  add_custom_target(state_preemption_unbuilt SOURCES rocks_preemption_test.cc)
endif()
