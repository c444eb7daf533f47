# SPDX-License-Identifier: Apache-2.0
braid_layer(projection DEPS util env value log state schema table index search fragments manifest commit
  history LIBS fmt::fmt)
