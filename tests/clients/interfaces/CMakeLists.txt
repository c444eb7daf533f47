# SPDX-License-Identifier: Apache-2.0
# Compares each interface with the table of operations, which print_table prints.
add_executable(print_table EXCLUDE_FROM_ALL print_table.cc)
if(NOT TARGET braid OR NOT TARGET braid_routes)
  return()
endif()
set_target_properties(print_table PROPERTIES EXCLUDE_FROM_ALL OFF)
target_link_libraries(print_table PRIVATE braid_routes)
target_include_directories(print_table PRIVATE ${PROJECT_SOURCE_DIR}/src)
set(environment BRAID_PRINT_TABLE=$<TARGET_FILE:print_table>)
if(TARGET braid_c AND NOT BRAID_SANITIZE AND NOT BRAID_COVERAGE)  # Python is not instrumented
  list(APPEND environment BRAID_C_LIBRARY=$<TARGET_FILE:braid_c>)
endif()
braid_python_test(interfaces interfaces_test.py LABELS process interfaces engine server PACKAGE
  IMPORTS clients/recorded server/routes ENVIRONMENT ${environment})
if(TARGET braid_python)
  braid_python_test(interfaces.equivalence equivalence_test.py PACKAGE
    LABELS process slow interfaces engine server clients bolt
    IMPORTS clients/recorded server/routes server/bolt)
endif()
