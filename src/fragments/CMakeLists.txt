# SPDX-License-Identifier: Apache-2.0
braid_layer(fragments DEPS base env columnar schema table index LIBS fmt::fmt)
