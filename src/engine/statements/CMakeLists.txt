# SPDX-License-Identifier: Apache-2.0
braid_layer(statements DEPS util env value budget columns state schema table index fragments input output commit history
  write domain merge migration load datum plan runtime algorithms gq cypher sql graphql sparql apoc gds core LIBS fmt::fmt)
target_compile_definitions(${layer_library} PRIVATE BRAID_VERSION="${PROJECT_VERSION}")
