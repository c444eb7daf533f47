# SPDX-License-Identifier: Apache-2.0
# The target duckdb_api gives DuckDB's C header and defines BRAID_DUCKDB, if DuckDB is found. The
# library is not linked: src/base/env/duckdb_api.cc loads it on first use.
include(GNUInstallDirs)
option(BRAID_DUCKDB "Read and write Parquet with DuckDB, if it is found" ON)
set(BRAID_DUCKDB_DIR "" CACHE PATH "The directory of libduckdb.so and duckdb.h; empty: that of tools/setup")
add_library(duckdb_api INTERFACE)
set(BRAID_DUCKDB_FOUND OFF)
if(NOT BRAID_DUCKDB)
  return()
endif()

if(BRAID_DUCKDB_DIR)
  set(duckdb_dir ${BRAID_DUCKDB_DIR})
elseif(NOT "$ENV{XDG_CACHE_HOME}" STREQUAL "")
  set(duckdb_dir $ENV{XDG_CACHE_HOME}/braid-duckdb/1.4.4)
else()
  set(duckdb_dir $ENV{HOME}/.cache/braid-duckdb/1.4.4)
endif()
if(NOT EXISTS ${duckdb_dir}/duckdb.h OR NOT EXISTS ${duckdb_dir}/libduckdb.so)
  message(WARNING "DuckDB is not in ${duckdb_dir}, so Parquet will be unavailable. "
    "Run tools/install_duckdb and configure again, or pass -DBRAID_DUCKDB=OFF.")
  return()
endif()

set(BRAID_DUCKDB_FOUND ON)
target_include_directories(duckdb_api SYSTEM INTERFACE ${duckdb_dir})
target_compile_definitions(duckdb_api INTERFACE BRAID_DUCKDB)
file(REAL_PATH ${duckdb_dir}/libduckdb.so duckdb_library)
set(duckdb_installed ${CMAKE_INSTALL_FULL_LIBDIR}/braid/libduckdb.so)
file(RELATIVE_PATH duckdb_relative ${CMAKE_INSTALL_FULL_BINDIR} ${duckdb_installed})
# Where to look at run time, in order. The first path is relative to the program.
set(BRAID_DUCKDB_PATHS "\"${duckdb_relative}\",\"${duckdb_installed}\",\"${duckdb_library}\"")
