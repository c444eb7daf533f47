# SPDX-License-Identifier: Apache-2.0
# Real processes, real disks: killed, full, locked. $BRAID_BINARY is the program itself.
if(TARGET braid)
  foreach(program IN ITEMS commit_loop staged_load)
    add_executable(${program} ${program}.cc)
    target_include_directories(${program} PRIVATE ${PROJECT_SOURCE_DIR}/src ${PROJECT_SOURCE_DIR}/tests)
    target_link_libraries(${program} PRIVATE braid_engine fmt::fmt Threads::Threads)
  endforeach()
  add_library(clock_shift MODULE clock_shift.cc)
  foreach(test IN ITEMS kill full_disk hard_links intents links situations two_processes wrong_clock)
    braid_test(process_${test} SOURCES ${test}_test.cc LAYERS engine LIBS fmt::fmt LABELS process)
    add_dependencies(process_${test}_test braid commit_loop staged_load clock_shift)
    set_property(TEST process_${test} APPEND PROPERTY ENVIRONMENT
      "BRAID_BINARY=$<TARGET_FILE:braid>;BRAID_COMMIT_LOOP=$<TARGET_FILE:commit_loop>;BRAID_STAGED_LOAD=$<TARGET_FILE:staged_load>;BRAID_CLOCK_SHIFT=$<TARGET_FILE:clock_shift>")
  endforeach()
endif()
