# SPDX-License-Identifier: Apache-2.0
# Users' questions to real graphs: $BRAID_BINARY against plain Python. The graphs are no part of the
# source tree: each test skips itself where its graph is absent.
if(TARGET braid)
  find_package(Python3 REQUIRED COMPONENTS Interpreter)
  set(graphs second_brain industry_intel)
  if(NOT BRAID_SANITIZE)
    list(APPEND graphs debian_packages)  # half a million records: minutes under a sanitizer
  endif()
  foreach(graph IN LISTS graphs)
    add_test(NAME real_graphs.${graph}
      COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/${graph}_test.py)
    set_tests_properties(real_graphs.${graph} PROPERTIES LABELS process TIMEOUT 600 SKIP_RETURN_CODE 77
      ENVIRONMENT "BRAID_BINARY=$<TARGET_FILE:braid>;BRAID_SOURCE_DIR=${PROJECT_SOURCE_DIR};PYTHONDONTWRITEBYTECODE=1")
  endforeach()
  if(NOT BRAID_SANITIZE)
    braid_label_tests(real_graphs slow debian_packages)
    braid_label_tests(real_graphs extended debian_packages)
  endif()
endif()
