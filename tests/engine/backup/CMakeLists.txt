# SPDX-License-Identifier: Apache-2.0
if(TARGET braid)
  find_package(Python3 REQUIRED COMPONENTS Interpreter)
  set(names backup damage repair back_ends scheduled)
  set(environment BRAID_BINARY=$<TARGET_FILE:braid> PYTHONDONTWRITEBYTECODE=1
    PYTHONPATH=${PROJECT_SOURCE_DIR}/tests/clients/cli:${PROJECT_SOURCE_DIR}/tests/storage/remote:${PROJECT_SOURCE_DIR}/tests/server/routes)
  if(TARGET braid-sql)
    list(APPEND environment BRAID_SQL_WORKER=$<TARGET_FILE:braid-sql>)
  endif()
  if(CMAKE_SYSTEM_NAME STREQUAL "Linux" AND CMAKE_SYSTEM_PROCESSOR STREQUAL "x86_64" AND NOT BRAID_SANITIZE)
    add_executable(backup_striker $<TARGET_OBJECTS:striker>)
    target_link_libraries(backup_striker PRIVATE braid_options)
    list(APPEND environment BRAID_STRIKER=$<TARGET_FILE:backup_striker>)
    list(APPEND names kill)
  endif()
  foreach(name IN LISTS names)
    add_test(NAME backup.${name}
      COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/${name}_test.py)
    set_tests_properties(backup.${name} PROPERTIES LABELS process TIMEOUT 900
      ENVIRONMENT "${environment}")
  endforeach()
  braid_label_tests(backup storage back_ends repair)
  braid_label_tests(backup server scheduled)
endif()
