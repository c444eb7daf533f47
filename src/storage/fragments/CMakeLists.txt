# SPDX-License-Identifier: Apache-2.0
braid_layer(fragments DEPS util env value schema table index LIBS fmt::fmt)
