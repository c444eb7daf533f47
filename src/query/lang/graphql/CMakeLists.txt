# SPDX-License-Identifier: Apache-2.0
braid_layer(graphql DEPS util temporal value budget schema LIBS fmt::fmt)
