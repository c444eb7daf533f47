# SPDX-License-Identifier: Apache-2.0
braid_layer(manifest DEPS util env value log state schema table LIBS fmt::fmt)
