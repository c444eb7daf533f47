# SPDX-License-Identifier: Apache-2.0
if(NOT TARGET braid_cli)
  return()
endif()
braid_layer(capi DEPS util env value columns domain datum runtime engine operations api config http cluster pipeline routes
  cli json LIBS fmt::fmt)
target_compile_definitions(braid_capi PRIVATE BRAID_VERSION="${PROJECT_VERSION}")

# braid_export_only(TARGET PATTERN): hides every symbol of a shared object that does not match.
function(braid_export_only target pattern)
  set(script ${CMAKE_CURRENT_BINARY_DIR}/${target}.map)
  file(CONFIGURE OUTPUT ${script} CONTENT "{ global: ${pattern}; local: *; };\n")
  # nodelete: threads and fork handlers refer to the code after dlclose().
  target_link_options(${target} PRIVATE LINKER:--version-script=${script} LINKER:-z,nodelete)
  if(BRAID_HAS_MOLD)
    target_link_options(${target} PRIVATE -fuse-ld=mold)
  endif()
endfunction()

add_library(braid_c SHARED $<TARGET_OBJECTS:braid_capi>)
target_link_libraries(braid_c PRIVATE braid_cli fmt::fmt)
target_include_directories(braid_c INTERFACE ${PROJECT_SOURCE_DIR}/include)
set_target_properties(braid_c PROPERTIES LINKER_LANGUAGE CXX VERSION ${PROJECT_VERSION} SOVERSION 0
  LIBRARY_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/lib)
braid_export_only(braid_c "braid_*")
if(TARGET braid-sql)
  add_dependencies(braid_c braid-sql)
endif()
