# SPDX-License-Identifier: Apache-2.0
# SQL through the Python package. The oracle is the DuckDB library that the worker links.
if(NOT TARGET braid_python OR NOT TARGET braid-sql)
  return()
endif()
braid_python_tests(sql statements values LABELS process python sql PACKAGE NO_BINARY
  ENVIRONMENT BRAID_SQL_WORKER=$<TARGET_FILE:braid-sql> DUCKDB_LIBRARY=${duckdb_library})
