# SPDX-License-Identifier: Apache-2.0
braid_layer(capi ALONE DEPS util env value columns json datum runtime core statements admin operations procedures api local LIBS fmt::fmt)
target_compile_definitions(braid_capi PRIVATE BRAID_VERSION="${PROJECT_VERSION}")

# braid_export_only(TARGET PATTERN): hides every symbol of a shared object that does not match.
function(braid_export_only target pattern)
  set(script ${CMAKE_CURRENT_BINARY_DIR}/${target}.map)
  file(CONFIGURE OUTPUT ${script} CONTENT "{ global: ${pattern}; local: *; };\n")
  # nodelete: threads and fork handlers refer to the code after dlclose().
  target_link_options(${target} PRIVATE LINKER:--version-script=${script} LINKER:-z,nodelete)
  if(BRAID_HAS_MOLD)
    target_link_options(${target} PRIVATE -fuse-ld=mold LINKER:--no-threads)  # see BraidOptions.cmake
  endif()
endfunction()

# braid_forbid_server(TARGET): fails if it links the command line or a layer of src/server.
function(braid_forbid_server target)
  set(pending ${target})
  set(seen)
  while(pending)
    list(POP_FRONT pending next)
    if(NOT TARGET ${next} OR next IN_LIST seen)
      continue()
    endif()
    list(APPEND seen ${next})
    get_target_property(folder ${next} SOURCE_DIR)
    if(next MATCHES "^braid_" AND folder MATCHES "/src/(server/[a-z]+|clients/cli)$")
      message(FATAL_ERROR "${target} links ${next}: the libraries contain no server and no command line")
    endif()
    get_target_property(libraries ${next} LINK_LIBRARIES)
    if(libraries)
      list(APPEND pending ${libraries})
    endif()
  endwhile()
endfunction()

add_library(braid_c SHARED)
braid_link_layers(braid_c capi)
target_sources(braid_c PRIVATE $<TARGET_OBJECTS:braid_capi>)
target_include_directories(braid_c INTERFACE ${PROJECT_SOURCE_DIR}/include)
set_target_properties(braid_c PROPERTIES LINKER_LANGUAGE CXX VERSION ${PROJECT_VERSION} SOVERSION 0
  LIBRARY_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/lib)
braid_export_only(braid_c "braid_*")
braid_forbid_server(braid_c)
braid_forbid_server(braid_capi)
if(TARGET braid-sql)
  add_dependencies(braid_c braid-sql)
endif()
