# SPDX-License-Identifier: Apache-2.0
braid_layer(gq DEPS base env columnar schema datum functions algebra ir LIBS fmt::fmt)
