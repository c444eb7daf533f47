# SPDX-License-Identifier: Apache-2.0
braid_layer(engine DEPS util env value budget columns log directory remote state archive schema table index search
  fragments manifest input output commit recovery history projection write domain merge maintenance datum plan
  runtime algorithms gq cypher sql graphql sparql apoc LIBS fmt::fmt)
