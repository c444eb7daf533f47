# SPDX-License-Identifier: Apache-2.0
if(NOT TARGET braid_c OR BRAID_SANITIZE OR BRAID_COVERAGE)
  return()  # uninstrumented programs load the library
endif()
enable_language(C)
add_executable(c_api_test c_test.c)
target_compile_options(c_api_test PRIVATE -std=c99 -Wall -Wextra -Wpedantic)
target_link_libraries(c_api_test PRIVATE braid_c)
add_test(NAME capi.library COMMAND Python3::Interpreter -B ${CMAKE_CURRENT_SOURCE_DIR}/library_test.py)
set_tests_properties(capi.library PROPERTIES LABELS "process;capi" TIMEOUT 900
  ENVIRONMENT "BRAID_C_TEST=$<TARGET_FILE:c_api_test>;BRAID_C_LIBRARY=$<TARGET_FILE:braid_c>;CC=${CMAKE_C_COMPILER}")
