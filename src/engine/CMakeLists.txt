# SPDX-License-Identifier: Apache-2.0
braid_layer(engine DEPS base env columnar store log shared backend state archive schema table embedding index search fragments manifest commit load tabular
  recovery history projection write domain merge maintenance verify datum algebra ir exec runtime algorithms gq graphql rdf sparql cypher sql LIBS fmt::fmt)
