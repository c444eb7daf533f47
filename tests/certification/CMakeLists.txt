# SPDX-License-Identifier: Apache-2.0
# A small selection of tests/certification/run. It certifies the release binary, and no other.
if(TARGET braid AND CMAKE_BUILD_TYPE STREQUAL "Release" AND NOT BRAID_SANITIZE)
  find_package(Python3 REQUIRED COMPONENTS Interpreter)
  set(run Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/run --binary $<TARGET_FILE:braid>)
  add_test(NAME certification.quick COMMAND ${run} --quick --evidence evidence.json)
  add_test(NAME certification.matrix COMMAND ${run} --part matrix --evidence matrix.json)
  add_test(NAME certification.matrix_sample
    COMMAND ${run} --part matrix --family cypher cross_modal --evidence matrix_sample.json)
  add_test(NAME certification.steps COMMAND ${run} --part steps --evidence steps.json)
  set_tests_properties(certification.quick certification.matrix certification.matrix_sample
    certification.steps PROPERTIES LABELS process PROCESSORS 2 TIMEOUT 900)
  braid_label_tests(certification extended quick matrix steps)
  foreach(group IN ITEMS storage txn engine)
    braid_label_tests(certification ${group})
  endforeach()
  # Naming the example makes tools/test build it.
  set_tests_properties(certification.steps PROPERTIES
    ENVIRONMENT BRAID_CROSS_MODAL_EXAMPLE=$<TARGET_FILE:braid_example_cross_modal>)
endif()

# `run` compiles its own. This one is for the warnings and the linter.
if(CMAKE_SYSTEM_NAME STREQUAL "Linux" AND CMAKE_SYSTEM_PROCESSOR STREQUAL "x86_64")
  add_library(striker OBJECT striker.cc)
  target_link_libraries(striker PRIVATE braid_options)
else()
  add_custom_target(striker_unbuilt SOURCES striker.cc)
endif()
