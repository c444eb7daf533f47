# SPDX-License-Identifier: Apache-2.0
braid_layer(write DEPS base env columnar log state schema table fragments manifest commit load tabular history LIBS fmt::fmt)
