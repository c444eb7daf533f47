# SPDX-License-Identifier: Apache-2.0
braid_layer(maintenance DEPS util env value budget log state archive schema table index fragments manifest commit
  recovery history write domain LIBS fmt::fmt)
