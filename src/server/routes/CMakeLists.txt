# SPDX-License-Identifier: Apache-2.0
if(NOT TARGET braid_pipeline)
  return()
endif()
braid_layer(routes DEPS util env value directory schema input domain datum gq graphql sparql engine config
  http identity policy cluster pipeline json LIBS fmt::fmt)
target_compile_definitions(braid_routes PRIVATE BRAID_VERSION="${PROJECT_VERSION}")
