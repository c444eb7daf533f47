# SPDX-License-Identifier: Apache-2.0
braid_layer(write DEPS base env columnar log state schema table embedding fragments manifest commit load tabular history LIBS fmt::fmt)
