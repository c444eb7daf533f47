# SPDX-License-Identifier: Apache-2.0
# Precompiled headers, for builds by clang without optimisation
# (docs/decisions/0018-sources-are-compiled-in-groups.md).
#
# Each file of cmake/precompiled/ becomes a library. Its object file has the code of the header's
# inline functions and templates, which the units that use the header then omit. The library links
# the layers that the header includes, so only a target that depends on those layers uses it.

# The headers, smallest first, and the layers that each needs.
set(braid_source_headers util schema commit core)
set(braid_test_headers util_test core_test)
set(braid_header_util util)
set(braid_header_schema env schema)
set(braid_header_commit commit)
set(braid_header_core core)
set(braid_header_util_test env)
set(braid_header_core_test core)

set(braid_precompiles OFF)
if(BRAID_PRECOMPILE AND CMAKE_CXX_COMPILER_ID STREQUAL Clang AND CMAKE_BUILD_TYPE STREQUAL Debug)
  set(braid_precompiles ON)
  # A unit must have the language options of its header, and some libraries add this one.
  target_compile_options(braid_options INTERFACE -pthread)
endif()

function(braid_add_precompiled_header header)
  set(library braid_${header}_header)
  set(source ${PROJECT_SOURCE_DIR}/cmake/precompiled/object.cc)
  add_library(${library} STATIC EXCLUDE_FROM_ALL ${source})
  target_precompile_headers(${library} PRIVATE ${PROJECT_SOURCE_DIR}/cmake/precompiled/${header}.h)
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
