# SPDX-License-Identifier: Apache-2.0
braid_layer(load DEPS util env value budget state schema table index search fragments manifest input commit history write domain
  merge migration undo LIBS fmt::fmt)
