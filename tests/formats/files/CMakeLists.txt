# SPDX-License-Identifier: Apache-2.0
# The program reads and writes files. Exit status 77 means that a test was skipped.
function(braid_files_test name script)
  add_test(NAME files.${name} COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/${script}_test.py ${ARGN})
  set_tests_properties(files.${name} PROPERTIES LABELS "process;formats" TIMEOUT 900 SKIP_RETURN_CODE 77 ENVIRONMENT
    "BRAID_BINARY=$<TARGET_FILE:braid>;PYTHONDONTWRITEBYTECODE=1;PYTHONPATH=${PROJECT_SOURCE_DIR}/tests/clients/cli")
endfunction()

foreach(name IN ITEMS csv_input published_text export graph_files inference input load mapping table_shapes)
  braid_files_test(${name} ${name})
endforeach()
braid_files_test(sqlite sqlite_input)
braid_files_test(xlsx xlsx_input)
braid_files_test(arrow columnar_input Arrow)
braid_files_test(parquet columnar_input Parquet)
if(NOT BRAID_DUCKDB_FOUND)
  set_tests_properties(files.parquet PROPERTIES DISABLED ON)
endif()
