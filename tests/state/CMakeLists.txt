# SPDX-License-Identifier: Apache-2.0
# The state as a whole: one suite for memory and RocksDB, damage to its files, readers beside an
# applier. The parts (keys, overlay) are tested beside their code.
braid_test(state_store SOURCES state_conformance_test.cc state_view_test.cc rocks_state_test.cc
  rocks_damage_test.cc rocks_refusals_test.cc rocks_size_test.cc LAYERS state LABELS unit)
braid_test(state_threads SOURCES state_threads_test.cc LAYERS state LABELS threads)
if(NOT BRAID_SANITIZE)  # a sanitizer has its own pthread_mutex_unlock
  braid_test(state_preemption SOURCES rocks_preemption_test.cc LAYERS state LIBS ${CMAKE_DL_LIBS} LABELS unit)
else()
  add_custom_target(state_preemption_unbuilt SOURCES rocks_preemption_test.cc)
endif()
