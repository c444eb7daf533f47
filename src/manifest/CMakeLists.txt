# SPDX-License-Identifier: Apache-2.0
braid_layer(manifest DEPS base env columnar log state schema table LIBS fmt::fmt)
