# SPDX-License-Identifier: Apache-2.0
braid_layer(cypher DEPS util env value schema datum plan LIBS fmt::fmt)
