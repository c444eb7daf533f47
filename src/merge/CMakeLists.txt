# SPDX-License-Identifier: Apache-2.0
braid_layer(merge DEPS base env columnar log state schema table manifest commit load history write domain
  LIBS fmt::fmt)
