# SPDX-License-Identifier: Apache-2.0
braid_layer(cypher DEPS base env columnar schema datum functions algebra LIBS fmt::fmt)
