# SPDX-License-Identifier: Apache-2.0
braid_layer(apoc DEPS util temporal schema index datum plan runtime cypher LIBS fmt::fmt)
