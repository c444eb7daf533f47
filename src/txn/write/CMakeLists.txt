# SPDX-License-Identifier: Apache-2.0
braid_layer(write DEPS util env value log state schema table search fragments manifest commit history LIBS fmt::fmt)
