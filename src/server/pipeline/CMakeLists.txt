# SPDX-License-Identifier: Apache-2.0
if(TARGET braid_cluster)
  braid_layer(pipeline DEPS util env value budget directory json core statements data operations procedures api config http
    identity policy cluster LIBS fmt::fmt)
  target_compile_definitions(${layer_library} PRIVATE BRAID_VERSION="${PROJECT_VERSION}")
endif()
