# SPDX-License-Identifier: Apache-2.0
braid_layer(policy DEPS util env value schema json core procedures config identity LIBS fmt::fmt)
