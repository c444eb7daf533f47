# SPDX-License-Identifier: Apache-2.0
braid_layer(sql ALONE DEPS util env temporal value)
if(NOT BRAID_DUCKDB_FOUND)
  return()
endif()
if(NOT EXISTS ${duckdb_dir}/include/duckdb.hpp)
  message(WARNING "DuckDB's C++ headers are not in ${duckdb_dir}/include, so SQL will be unavailable. "
    "Run tools/install_duckdb and configure again.")
  return()
endif()

file(GLOB worker_sources CONFIGURE_DEPENDS worker/*.cc)
add_executable(braid-sql ${worker_sources})
target_include_directories(braid-sql PRIVATE ${PROJECT_SOURCE_DIR}/src)
target_include_directories(braid-sql SYSTEM PRIVATE ${duckdb_dir}/include)
target_link_libraries(braid-sql PRIVATE braid_sql ${duckdb_library})
# The vptr check opens a pipe, which the worker may not do.
target_compile_options(braid-sql PRIVATE -fno-sanitize=vptr $<$<CONFIG:Release>:-O2>)
cmake_path(GET duckdb_relative PARENT_PATH library_directory)
set_target_properties(braid-sql PROPERTIES UNITY_BUILD ${BRAID_UNITY}
  UNITY_BUILD_MODE BATCH UNITY_BUILD_BATCH_SIZE 0
  INSTALL_RPATH "$ORIGIN/${library_directory}")
target_compile_definitions(braid_sql PRIVATE
  "BRAID_SQL_PATHS=\"braid-sql\",\"${CMAKE_INSTALL_FULL_BINDIR}/braid-sql\",\"${CMAKE_RUNTIME_OUTPUT_DIRECTORY}/braid-sql\"")
