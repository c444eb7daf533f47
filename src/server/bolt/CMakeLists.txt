# SPDX-License-Identifier: Apache-2.0
braid_layer(bolt DEPS util env value budget json plan statements operations procedures api http packstream identity cluster
  pipeline LIBS fmt::fmt)
target_compile_definitions(${layer_library} PRIVATE BRAID_VERSION="${PROJECT_VERSION}")
