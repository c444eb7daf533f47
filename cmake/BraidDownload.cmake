# SPDX-License-Identifier: Apache-2.0
# BRAID_DOWNLOAD: does the part of tools/setup that needs no root, for pip and FetchContent, whose
# users have no checkout to run it in.
function(braid_download name)
  execute_process(COMMAND ${ARGN} WORKING_DIRECTORY ${PROJECT_SOURCE_DIR} RESULT_VARIABLE failed)
  if(failed)
    message(FATAL_ERROR "Could not install ${name}; the cause is printed above. To build without "
      "it, pass -DBRAID_DOWNLOAD=OFF to CMake, or set CMAKE_ARGS=-DBRAID_DOWNLOAD=OFF for pip.")
  endif()
endfunction()

if(NOT BRAID_DUCKDB_DIR AND (BRAID_DUCKDB OR NOT DEFINED BRAID_DUCKDB))
  braid_download(DuckDB tools/install_duckdb)
endif()
if(BRAID_INSTALL)  # only the program uses Cedar and the studio
  if(NOT BRAID_CEDAR_DIR)
    braid_download(Cedar tools/install_cedar)
  endif()
  if(${PROJECT_SOURCE_DIR}/studio/package-lock.json IS_NEWER_THAN
     ${PROJECT_SOURCE_DIR}/studio/node_modules/.package-lock.json)
    braid_download("the studio" ${BRAID_NPM} ci --prefix studio)
  endif()
endif()
