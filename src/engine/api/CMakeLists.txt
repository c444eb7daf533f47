# SPDX-License-Identifier: Apache-2.0
braid_layer(api DEPS util env value budget directory schema json domain datum graphql sparql core statements data admin operations
  LIBS fmt::fmt)
