# SPDX-License-Identifier: Apache-2.0
braid_layer(cypher DEPS util env temporal value schema datum plan LIBS fmt::fmt)
