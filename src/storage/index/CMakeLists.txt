# SPDX-License-Identifier: Apache-2.0
braid_layer(index DEPS util env value columns state schema table LIBS fmt::fmt)
