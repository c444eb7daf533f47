# SPDX-License-Identifier: Apache-2.0
braid_layer(merge DEPS util env value budget columns log state schema table fragments manifest input commit history
  write domain LIBS fmt::fmt)
