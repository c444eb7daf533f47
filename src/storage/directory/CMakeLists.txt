# SPDX-License-Identifier: Apache-2.0
braid_layer(directory DEPS util env log LIBS fmt::fmt)
