# SPDX-License-Identifier: Apache-2.0
# A small selection of tests/certification/run. It certifies the release binary, and no other.
if(TARGET braid AND CMAKE_BUILD_TYPE STREQUAL "Release" AND NOT BRAID_SANITIZE)
  find_package(Python3 REQUIRED COMPONENTS Interpreter)
  add_test(NAME certification.job
    COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/job_test.py)
  set_tests_properties(certification.job PROPERTIES LABELS process
    ENVIRONMENT "BRAID_BINARY=$<TARGET_FILE:braid>;PYTHONDONTWRITEBYTECODE=1")
  add_test(NAME certification.modalities
    COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/modalities_test.py)
  set_tests_properties(certification.modalities PROPERTIES LABELS process ENVIRONMENT
    "BRAID_BINARY=$<TARGET_FILE:braid>;BRAID_CROSS_MODAL_EXAMPLE=$<TARGET_FILE:braid_example_cross_modal>;PYTHONDONTWRITEBYTECODE=1")
  add_test(NAME certification.quick
    COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/run --quick --binary $<TARGET_FILE:braid>
      --evidence ${CMAKE_CURRENT_BINARY_DIR}/evidence.json)
  set_tests_properties(certification.quick PROPERTIES LABELS process PROCESSORS 2 TIMEOUT 900)
  add_test(NAME certification.blob
    COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/blob_test.py)
  set_tests_properties(certification.blob PROPERTIES LABELS process
    ENVIRONMENT "BRAID_BINARY=$<TARGET_FILE:braid>;PYTHONDONTWRITEBYTECODE=1")
  add_test(NAME certification.outbox
    COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/outbox_test.py)
  set_tests_properties(certification.outbox PROPERTIES LABELS process
    ENVIRONMENT "BRAID_BINARY=$<TARGET_FILE:braid>;PYTHONDONTWRITEBYTECODE=1")
  add_test(NAME certification.lifecycle
    COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/lifecycle_test.py)
  set_tests_properties(certification.lifecycle PROPERTIES LABELS process
    ENVIRONMENT "BRAID_BINARY=$<TARGET_FILE:braid>;PYTHONDONTWRITEBYTECODE=1")
  add_test(NAME certification.work
    COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/work_test.py)
  set_tests_properties(certification.work PROPERTIES LABELS process
    ENVIRONMENT "BRAID_BINARY=$<TARGET_FILE:braid>;PYTHONDONTWRITEBYTECODE=1")
endif()

# `run` compiles its own. This one is for the warnings and the linter.
if(CMAKE_SYSTEM_NAME STREQUAL "Linux" AND CMAKE_SYSTEM_PROCESSOR STREQUAL "x86_64")
  add_library(striker OBJECT striker.cc)
  target_link_libraries(striker PRIVATE braid_options)
endif()
