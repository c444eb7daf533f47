# SPDX-License-Identifier: Apache-2.0
# Real processes, real disks: killed, full, locked. $BRAID_BINARY is the program itself.
foreach(program IN ITEMS commit_loop staged_load)
  add_executable(${program} ${program}.cc)
  target_include_directories(${program} PRIVATE ${PROJECT_SOURCE_DIR}/src ${PROJECT_SOURCE_DIR}/tests)
  target_link_libraries(${program} PRIVATE braid_engine fmt::fmt Threads::Threads)
endforeach()
target_link_libraries(staged_load PRIVATE braid_simulators)
add_library(clock_shift MODULE clock_shift.cc)

file(GLOB tests CONFIGURE_DEPENDS *_test.cc)
braid_test(process SOURCES ${tests} LAYERS engine ENVIRONMENT
  BRAID_BINARY=$<TARGET_FILE:braid>
  BRAID_COMMIT_LOOP=$<TARGET_FILE:commit_loop>
  BRAID_STAGED_LOAD=$<TARGET_FILE:staged_load>
  BRAID_CLOCK_SHIFT=$<TARGET_FILE:clock_shift>)
add_dependencies(${test_program} braid commit_loop staged_load clock_shift)

if(NOT BRAID_SANITIZE)  # a sanitizer's runtime must be the first library
  braid_python_tests(process clock shared_clock MAY_SKIP
    ENVIRONMENT BRAID_CLOCK_SHIFT=$<TARGET_FILE:clock_shift>)
  braid_label_tests(process engine clock)
endif()
