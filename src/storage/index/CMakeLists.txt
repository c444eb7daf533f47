# SPDX-License-Identifier: Apache-2.0
braid_layer(index DEPS util env temporal value columns state schema table LIBS fmt::fmt)
