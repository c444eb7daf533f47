# SPDX-License-Identifier: Apache-2.0
braid_layer(api DEPS util env value budget directory schema json domain datum graphql sparql engine operations LIBS fmt::fmt)
