# SPDX-License-Identifier: Apache-2.0
braid_layer(maintenance DEPS base env columnar log state archive schema table index fragments manifest commit recovery history write domain LIBS fmt::fmt)
