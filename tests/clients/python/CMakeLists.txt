# SPDX-License-Identifier: Apache-2.0
# Tests of the Python package. Exit status 77 means that a test was skipped.
if(NOT TARGET braid_python)
  return()
endif()
add_dependencies(braid_python braid_c)  # the type matrix loads it
file(GLOB scripts CONFIGURE_DEPENDS *_test.py)
foreach(script IN LISTS scripts ITEMS ${PROJECT_SOURCE_DIR}/examples/tour.py)
  string(REGEX REPLACE ".*/([a-z]+)(_test)?\\.py" "python.\\1" name ${script})
  add_test(NAME ${name} COMMAND ${CMAKE_RUNTIME_OUTPUT_DIRECTORY}/braid_python ${script})
  set_tests_properties(${name} PROPERTIES LABELS "process;python" TIMEOUT 900 SKIP_RETURN_CODE 77
    ENVIRONMENT "BRAID_BINARY=$<TARGET_FILE:braid>;BRAID_C_LIBRARY=$<TARGET_FILE:braid_c>;BRAID_SOURCE_DIR=${PROJECT_SOURCE_DIR};PYTHONDONTWRITEBYTECODE=1")
endforeach()
braid_label_tests(python storage indexes rankings shapes)
braid_label_tests(python formats border endpoints loading matrix plans refresh)
braid_label_tests(python txn conflicts constraints declarations derived endings join merges plans proposals refresh rules teamwork)
braid_label_tests(python query apoc declarations derived familiar indexes labels library patterns points rankings shapes values)
braid_label_tests(python engine conflicts declarations fork imports process proposals requests sharing wording)
braid_label_tests(python server graph open sharing)
