# SPDX-License-Identifier: Apache-2.0
# The program: only arguments.cc includes CLI11.
if(NOT TARGET braid_engine)
  return()
endif()
find_package(CLI11 REQUIRED)
braid_layer(cli ALONE DEPS util env value directory schema input json gq cypher core statements admin operations procedures api local
  http packstream identity policy cluster pipeline omnigraph routes bolt LIBS fmt::fmt CLI11::CLI11 PkgConfig::libedit)
target_compile_definitions(braid_cli PRIVATE BRAID_VERSION="${PROJECT_VERSION}")

include(BraidStudio)
braid_embed_studio(braid_cli)

add_executable(braid main.cc)
target_include_directories(braid PRIVATE ${PROJECT_SOURCE_DIR}/src)
braid_link_layers(braid cli)
set_target_properties(braid PROPERTIES BRAID_STATIC_ROCKSDB ON)
if(TARGET braid-sql)
  add_dependencies(braid braid-sql)
endif()
# Checks what `braid show --proof` prints, and stands beside it.
configure_file(${PROJECT_SOURCE_DIR}/tools/braid-verify-proof
  ${CMAKE_RUNTIME_OUTPUT_DIRECTORY}/braid-verify-proof COPYONLY)
