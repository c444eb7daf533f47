# SPDX-License-Identifier: Apache-2.0
braid_layer(clone DEPS util env value log state schema table manifest commit history write merge migration load
  LIBS fmt::fmt)
