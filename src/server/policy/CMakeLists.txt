# SPDX-License-Identifier: Apache-2.0
braid_layer(policy DEPS util env value schema engine config identity json LIBS fmt::fmt)
