# SPDX-License-Identifier: Apache-2.0
# Compares each interface with the table of operations, which print_table prints.
add_executable(print_table EXCLUDE_FROM_ALL print_table.cc)
if(NOT TARGET braid OR NOT TARGET braid_routes)
  return()
endif()
set_target_properties(print_table PROPERTIES EXCLUDE_FROM_ALL OFF)
target_link_libraries(print_table PRIVATE braid_routes)
target_include_directories(print_table PRIVATE ${PROJECT_SOURCE_DIR}/src)
set(environment BRAID_BINARY=$<TARGET_FILE:braid> BRAID_PRINT_TABLE=$<TARGET_FILE:print_table>
  PYTHONDONTWRITEBYTECODE=1 PYTHONPATH=${PROJECT_SOURCE_DIR}/tests/clients/recorded:${PROJECT_SOURCE_DIR}/tests/server/routes)
if(TARGET braid_c AND NOT BRAID_SANITIZE AND NOT BRAID_COVERAGE)  # Python is not instrumented
  list(APPEND environment BRAID_C_LIBRARY=$<TARGET_FILE:braid_c>)
endif()
set(python Python3::Interpreter)
if(TARGET braid_python)
  set(python ${CMAKE_RUNTIME_OUTPUT_DIRECTORY}/braid_python)
endif()
add_test(NAME interfaces COMMAND ${python} ${CMAKE_CURRENT_SOURCE_DIR}/interfaces_test.py)
set_tests_properties(interfaces PROPERTIES LABELS "process;interfaces" TIMEOUT 900 ENVIRONMENT "${environment}")
set_property(TEST interfaces APPEND PROPERTY LABELS engine server)
