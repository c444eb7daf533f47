# SPDX-License-Identifier: Apache-2.0
braid_layer(verify DEPS base env columnar log state archive schema table index fragments manifest commit recovery history maintenance LIBS fmt::fmt)
