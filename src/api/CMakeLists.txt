# SPDX-License-Identifier: Apache-2.0
if(NOT TARGET braid_server)
  return()
endif()
braid_layer(api DEPS base env columnar backend schema load domain datum ir gq graphql rdf engine config net identity policy cluster server LIBS fmt::fmt)
target_compile_definitions(braid_api PRIVATE BRAID_VERSION="${PROJECT_VERSION}")
