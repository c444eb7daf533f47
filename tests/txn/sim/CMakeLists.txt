# SPDX-License-Identifier: Apache-2.0
file(GLOB crash_tests CONFIGURE_DEPENDS *_crash_test.cc)
braid_test(crash SOURCES ${crash_tests} LAYERS engine LIBS graph_model_parts LABELS slow)

file(GLOB sources CONFIGURE_DEPENDS *.cc)
list(REMOVE_ITEM sources ${crash_tests})
braid_test(universe ALONE SOURCES ${sources} LAYERS engine OPTIMISED)
braid_label_tests(universe slow universe)
# What tasks of the scheduler would wait in (scheduler.cc).
foreach(symbol IN ITEMS pthread_mutex_lock pthread_mutex_trylock pthread_cond_clockwait syscall
    _ZNSt18condition_variable4waitERSt11unique_lockISt5mutexE)
  target_link_options(universe_test PRIVATE "LINKER:--wrap=${symbol}")
endforeach()
