# SPDX-License-Identifier: Apache-2.0
braid_test(graph_crash SOURCES graph_crash_test.cc LAYERS engine LIBS fmt::fmt LABELS sim)
braid_test(model_crash SOURCES model_crash_test.cc LAYERS engine LIBS graph_model_parts fmt::fmt LABELS sim)
braid_test(slabs SOURCES slabs_test.cc LAYERS env LABELS sim)
braid_test(universe SOURCES universe_test.cc planted_faults_test.cc
  scheduler_test.cc universe.cc founding.cc ledger.cc world.cc scheduler.cc
  LAYERS engine LIBS fmt::fmt ${JEMALLOC_LIBRARY} LABELS sim OPTIMISED)
# Compiled in every build, so that it does not rot; linked only where no sanitizer needs `new`.
add_library(slab_new OBJECT slab_new.cc)
target_include_directories(slab_new PRIVATE ..)
target_link_libraries(slab_new PRIVATE braid_options)
if(BRAID_SOAK)
  target_link_libraries(universe_test PRIVATE slab_new)
endif()
# What tasks of the scheduler would wait in (scheduler.cc).
foreach(symbol IN ITEMS pthread_mutex_lock pthread_mutex_trylock pthread_cond_clockwait syscall
    _ZNSt18condition_variable4waitERSt11unique_lockISt5mutexE)
  target_link_options(universe_test PRIVATE "LINKER:--wrap=${symbol}")
endforeach()
# What a checker finds is the test's to report; only a crash stops the build.
braid_lay_out(universe_test env -u BRAID_SIM_SEED BRAID_SIM_SEEDS=300 sh -c
  "universe_test --gtest_filter=Universe.Clients* || test $? = 1")
