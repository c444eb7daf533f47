# SPDX-License-Identifier: Apache-2.0
braid_layer(apoc DEPS util temporal schema index datum plan runtime cypher LIBS fmt::fmt)
target_compile_definitions(${layer_library} PRIVATE BRAID_VERSION="${PROJECT_VERSION}")
