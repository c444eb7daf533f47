# SPDX-License-Identifier: Apache-2.0
# Built with the tree, so that it cannot rot, or alone against the installed package:
#   cmake -S examples -B build/examples
#   cmake --build build/examples
if(NOT TARGET braid_engine)
  cmake_minimum_required(VERSION 3.25)
  project(braid_examples LANGUAGES CXX)
  find_package(braid REQUIRED)
  add_executable(quickstart quickstart.cc)
  target_link_libraries(quickstart PRIVATE braid::braid)
  add_executable(cross_modal cross_modal.cc)
  target_link_libraries(cross_modal PRIVATE braid::braid)
  return()
endif()
add_executable(braid_example_cross_modal cross_modal.cc)  # tests/certification runs it
target_link_libraries(braid_example_cross_modal PRIVATE braid_engine)
add_executable(braid_example_quickstart quickstart.cc)
target_link_libraries(braid_example_quickstart PRIVATE braid_engine)
add_test(NAME example.quickstart
  COMMAND ${CMAKE_COMMAND} -DPROGRAM=$<TARGET_FILE:braid_example_quickstart>
    -DDIRECTORY=${CMAKE_CURRENT_BINARY_DIR}/quickstart.braid -P ${CMAKE_CURRENT_SOURCE_DIR}/run.cmake)
