# SPDX-License-Identifier: Apache-2.0
braid_layer(graphql DEPS util temporal value schema LIBS fmt::fmt)
