# SPDX-License-Identifier: Apache-2.0
# SQL through the Python package. The oracle is the DuckDB library that the worker links.
if(NOT TARGET braid_python OR NOT TARGET braid-sql)
  return()
endif()
foreach(name IN ITEMS statements values)
  add_test(NAME sql.${name}
    COMMAND ${CMAKE_RUNTIME_OUTPUT_DIRECTORY}/braid_python ${CMAKE_CURRENT_SOURCE_DIR}/${name}_test.py)
  set_tests_properties(sql.${name} PROPERTIES LABELS "process;python;sql" TIMEOUT 900 ENVIRONMENT
    "BRAID_SQL_WORKER=$<TARGET_FILE:braid-sql>;DUCKDB_LIBRARY=${duckdb_library};PYTHONDONTWRITEBYTECODE=1")
endforeach()
