# SPDX-License-Identifier: Apache-2.0
if(NOT TARGET braid_pipeline)
  return()
endif()
braid_layer(routes DEPS util env value json operations procedures api http identity policy cluster pipeline LIBS fmt::fmt)
target_compile_definitions(${layer_library} PRIVATE BRAID_VERSION="${PROJECT_VERSION}")
