# SPDX-License-Identifier: Apache-2.0
# Target header_check: each header of include/ and of the layers compiles alone. One whose own source
# includes it first has been compiled alone with that.
# Not part of `all`; `tools/test headers` builds it.
function(braid_header_check)
  file(GLOB_RECURSE headers CONFIGURE_DEPENDS
    ${PROJECT_SOURCE_DIR}/include/*.h ${PROJECT_SOURCE_DIR}/src/*.h)
  if(NOT TARGET braid-sql)
    list(FILTER headers EXCLUDE REGEX "/sql/worker/")  # they need DuckDB's headers
  endif()
  set(units)
  foreach(header IN LISTS headers)
    string(REGEX REPLACE "^${PROJECT_SOURCE_DIR}/(include|src)/" "" name ${header})
    string(REGEX REPLACE "\\.h$" ".cc" source ${header})
    set(first "")
    if(EXISTS ${source})
      file(STRINGS ${source} first REGEX "^#include" LIMIT_COUNT 1)
    endif()
    if(first STREQUAL "#include \"${name}\"")
      continue()
    endif()
    string(REGEX REPLACE "[/.]" "_" unit ${name})
    set(unit ${CMAKE_BINARY_DIR}/header_check/${unit}.cc)
    file(CONFIGURE OUTPUT ${unit} CONTENT "#include \"${name}\"\n#include \"${name}\"\n")
    if(name MATCHES "/sql/worker/")
      set_property(SOURCE ${unit} PROPERTY COMPILE_OPTIONS -isystem${duckdb_dir}/include)
    endif()
    list(APPEND units ${unit})
  endforeach()
  add_library(header_check OBJECT EXCLUDE_FROM_ALL ${units})
  target_include_directories(header_check PRIVATE
    ${PROJECT_SOURCE_DIR}/include ${PROJECT_SOURCE_DIR}/src)
  target_link_libraries(header_check PRIVATE braid_options fmt::fmt)
  target_compile_options(header_check PRIVATE -O0)
endfunction()
braid_header_check()
