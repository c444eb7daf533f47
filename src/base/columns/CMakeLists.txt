# SPDX-License-Identifier: Apache-2.0
braid_layer(columns DEPS util env value LIBS PkgConfig::xxhash PkgConfig::lz4 PkgConfig::zstd fmt::fmt)

# The metadata of Arrow IPC: generated where it is built, never committed, and included as a system
# header, since our warnings are not its business.
set(wire_header ${CMAKE_CURRENT_BINARY_DIR}/generated/wire_generated.h)
add_custom_command(OUTPUT ${wire_header}
  COMMAND ${FLATC} --cpp --scoped-enums --cpp-std c++17 -o ${CMAKE_CURRENT_BINARY_DIR}/generated
          ${CMAKE_CURRENT_SOURCE_DIR}/arrow/wire.fbs
  DEPENDS arrow/wire.fbs VERBATIM)
target_include_directories(${layer_library} SYSTEM PRIVATE ${CMAKE_CURRENT_BINARY_DIR}/generated)
add_custom_target(generated_headers DEPENDS ${wire_header})
add_dependencies(${layer_library} generated_headers)
if(BRAID_TESTS)
  target_link_libraries(columns_test PRIVATE braid_arrow_support PkgConfig::lz4 PkgConfig::zstd)
endif()
