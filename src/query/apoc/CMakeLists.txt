# SPDX-License-Identifier: Apache-2.0
braid_layer(apoc DEPS util env temporal schema table index datum plan runtime cypher LIBS fmt::fmt)
