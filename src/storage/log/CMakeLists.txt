# SPDX-License-Identifier: Apache-2.0
braid_layer(log DEPS util env LIBS fmt::fmt)
