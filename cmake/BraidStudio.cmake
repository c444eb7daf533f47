# SPDX-License-Identifier: Apache-2.0
# braid_embed_studio(TARGET): adds the definition of src/clients/cli/studio/bundle.h to a target. The bundle
# is empty unless Node.js and the packages of studio/ are installed. The build downloads nothing.
function(braid_embed_studio target)
  set(studio ${PROJECT_SOURCE_DIR}/studio)
  set(output ${PROJECT_BINARY_DIR}/studio)
  find_program(BRAID_NODE node)
  # A glob, so that the next build notices an installation.
  file(GLOB installed CONFIGURE_DEPENDS ${studio}/node_modules/.package-lock.json)
  if(NOT BRAID_NODE OR NOT installed)
    message(STATUS "Building without the studio; to add it, run: npm ci --prefix studio")
    file(CONFIGURE OUTPUT ${output}/empty_bundle.cc CONTENT [[
#include "clients/cli/studio/bundle.h"
namespace braid::cli::studio {
std::span<const BundledFile> bundled_files() { return {}; }
}
]])
    target_sources(${target} PRIVATE ${output}/empty_bundle.cc)
    return()
  endif()
  file(GLOB_RECURSE sources CONFIGURE_DEPENDS ${studio}/src/* ${studio}/public/*)
  add_custom_command(OUTPUT ${output}/bundle.cc
    COMMAND ${BRAID_NODE} ${studio}/scripts/build.mjs ${output}
    DEPENDS ${sources} ${installed} ${studio}/scripts/build.mjs ${studio}/tsconfig.json
            ${PROJECT_SOURCE_DIR}/clients/typescript/src/index.ts
            ${PROJECT_SOURCE_DIR}/clients/typescript/src/values.ts
    COMMENT "Bundling the studio" VERBATIM)
  target_sources(${target} PRIVATE ${output}/bundle.cc)
endfunction()
