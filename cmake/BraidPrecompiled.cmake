# SPDX-License-Identifier: Apache-2.0
# Precompiled headers, for builds by clang without optimisation
# (docs/decisions/0018-sources-are-compiled-in-groups.md).
#
# Each precompiled header becomes a library. Its object file has the code of the header's inline
# functions and templates, which the units that use the header then omit. The library links the
# layers that the header includes, so only a target that depends on those layers uses it.

# The precompiled headers, smallest first.
set(braid_source_headers util schema commit core)
set(braid_test_headers util_test core_test)

# Each has the files that about half of its users include anyway, and needs these layers.
set(braid_header_util util)
set(braid_includes_util
  algorithm array atomic bit charconv chrono cmath compare condition_variable cstring deque functional
  limits list map memory mutex optional set span string string_view tuple unordered_map unordered_set
  utility variant vector fmt/format.h fmt/ranges.h
  base/util/assert.h base/util/coding.h base/util/hash.h braid/ids.h braid/result.h)

set(braid_header_schema env schema)
set(braid_includes_schema ${braid_includes_util}
  base/env/env.h base/env/mutex.h braid/value.h storage/schema/schema.h)

set(braid_header_commit commit)
set(braid_includes_commit ${braid_includes_schema}
  base/budget/budget.h storage/manifest/root.h txn/commit/change_source.h txn/commit/record.h)

set(braid_header_core core)
set(braid_includes_core ${braid_includes_commit}
  braid/caller.h braid/graph.h query/runtime/views.h txn/history/store.h)

set(braid_header_util_test env)
set(braid_includes_util_test ${braid_includes_util} base/env/env.h base/env/mutex.h gmock/gmock.h)

set(braid_header_core_test core)
set(braid_includes_core_test ${braid_includes_core} gmock/gmock.h)

set(braid_precompiles OFF)
if(BRAID_PRECOMPILE AND CMAKE_CXX_COMPILER_ID STREQUAL Clang AND CMAKE_BUILD_TYPE STREQUAL Debug)
  set(braid_precompiles ON)
  # A unit must have the language options of its header, and some libraries add this one.
  target_compile_options(braid_options INTERFACE -pthread)
  # CMake would also name the header's source, in an option whose path ccache leaves absolute.
  set(CMAKE_CXX_COMPILE_OPTIONS_USE_PCH -Xclang -include-pch -Xclang <PCH_FILE>)
endif()

function(braid_add_precompiled_header header)
  set(library braid_${header}_header)
  # The source includes the header's files again, so that ccache sees when they change.
  set(source ${PROJECT_BINARY_DIR}/units/${library}.cc)
  list(JOIN braid_includes_${header} ">\n#include <" lines)
  file(CONFIGURE OUTPUT ${source} CONTENT "#include <${lines}>\n")
  add_library(${library} STATIC EXCLUDE_FROM_ALL ${source})
  list(TRANSFORM braid_includes_${header} REPLACE ".+" "<\\0>" OUTPUT_VARIABLE includes)
  target_precompile_headers(${library} PRIVATE ${includes})
  # The compiled header holds the clone's path, so ccache hashes this file in its place. It still
  # hashes each file that a unit includes itself.
  file(CONFIGURE OUTPUT ${CMAKE_CURRENT_BINARY_DIR}/CMakeFiles/${library}.dir/cmake_pch.hxx.pch.sum
    CONTENT "${header}\n")
  # Without a time stamp, ccache can reuse the header.
  target_compile_options(${library} PRIVATE -fpch-codegen "SHELL:-Xclang -fno-pch-timestamp")
  set_property(SOURCE ${source} PROPERTY COMPILE_OPTIONS -Xclang -building-pch-with-obj)
  target_include_directories(${library} PRIVATE ${PROJECT_SOURCE_DIR}/src)
  list(TRANSFORM braid_header_${header} PREPEND braid_ OUTPUT_VARIABLE layers)
  target_link_libraries(${library} PUBLIC ${layers} fmt::fmt)
  if(header IN_LIST braid_test_headers)
    target_link_libraries(${library} PUBLIC GTest::gmock)
    # GoogleTest's header has functions for char8_t that call what its library for C++17 lacks.
    target_link_options(${library} INTERFACE LINKER:--gc-sections)
  else()
    set_property(GLOBAL APPEND PROPERTY BRAID_HEADER_OBJECTS $<TARGET_OBJECTS:${library}>)
  endif()
endfunction()

# braid_use_precompiled_header(TARGET [TEST] LAYERS …): gives the target the largest header that
# needs only these layers and those below them. With TEST, the header includes GoogleMock.
function(braid_use_precompiled_header target)
  if(NOT braid_precompiles)
    return()
  endif()
  cmake_parse_arguments(arg "TEST" "" "LAYERS" ${ARGN})
  braid_layers_needed(available ${arg_LAYERS})
  set(headers ${braid_source_headers})
  if(arg_TEST)
    set(headers ${braid_test_headers})
  endif()
  set(chosen "")
  foreach(header IN LISTS headers)
    set(missing ${braid_header_${header}})
    list(REMOVE_ITEM missing "" ${available})
    if(NOT missing)
      set(chosen ${header})
    endif()
  endforeach()
  if(chosen STREQUAL "")
    return()
  endif()
  if(NOT TARGET braid_${chosen}_header)
    braid_add_precompiled_header(${chosen})
  endif()
  target_precompile_headers(${target} REUSE_FROM braid_${chosen}_header)
  target_link_libraries(${target} PRIVATE braid_${chosen}_header)
endfunction()
