# SPDX-License-Identifier: Apache-2.0
braid_layer(plan DEPS util env value schema datum LIBS fmt::fmt)
