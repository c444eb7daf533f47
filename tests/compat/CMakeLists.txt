# SPDX-License-Identifier: Apache-2.0
# What earlier formats wrote is read for ever. (The log's corpus has its test in tests/storage/log.)
braid_test(compat LAYERS engine LIBS nlohmann_json::nlohmann_json LABELS unit)
add_test(NAME compat.stored_names
  COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/stored_names_test.py)
if(TARGET braid)
  add_test(NAME compat.job
    COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/job_test.py)
  set_tests_properties(compat.job PROPERTIES LABELS process
    ENVIRONMENT "BRAID_BINARY=$<TARGET_FILE:braid>;PYTHONDONTWRITEBYTECODE=1")
  add_test(NAME compat.kv COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/kv_test.py)
  add_test(NAME compat.blob
    COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/blob_test.py)
  set_tests_properties(compat.blob PROPERTIES LABELS process
    ENVIRONMENT "BRAID_BINARY=$<TARGET_FILE:braid>;PYTHONDONTWRITEBYTECODE=1")
  add_test(NAME compat.merge
    COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/merge_test.py)
  add_test(NAME compat.modalities
    COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/modalities_test.py)
  add_test(NAME compat.format3
    COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/format3_test.py)
  add_test(NAME compat.format4
    COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/format4_test.py)
  set_tests_properties(compat.kv compat.merge compat.format3 compat.format4 compat.modalities
    PROPERTIES LABELS process
    ENVIRONMENT "BRAID_BINARY=$<TARGET_FILE:braid>;PYTHONDONTWRITEBYTECODE=1")
  add_test(NAME compat.work
    COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/work_test.py)
  set_tests_properties(compat.work PROPERTIES LABELS process
    ENVIRONMENT "BRAID_BINARY=$<TARGET_FILE:braid>;PYTHONDONTWRITEBYTECODE=1")
  file(GLOB readers CONFIGURE_DEPENDS v[5-9]/*/read_test.py v[1-9][0-9]/*/read_test.py)
  foreach(reader IN LISTS readers)
    cmake_path(GET reader PARENT_PATH folder)
    cmake_path(GET folder FILENAME feature)
    cmake_path(GET folder PARENT_PATH folder)
    cmake_path(GET folder FILENAME format)
    add_test(NAME compat.${format}_${feature} COMMAND Python3::Interpreter ${reader})
    set_tests_properties(compat.${format}_${feature} PROPERTIES LABELS process ENVIRONMENT
      "BRAID_BINARY=$<TARGET_FILE:braid>;PYTHONDONTWRITEBYTECODE=1;PYTHONPATH=${CMAKE_CURRENT_SOURCE_DIR}")
  endforeach()
endif()
get_directory_property(entries TESTS)
set_tests_properties(${entries} PROPERTIES TIMEOUT 900)
