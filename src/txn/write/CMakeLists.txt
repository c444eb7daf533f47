# SPDX-License-Identifier: Apache-2.0
braid_layer(write DEPS util env value budget log state schema table search fragments manifest input commit history
  LIBS fmt::fmt)
