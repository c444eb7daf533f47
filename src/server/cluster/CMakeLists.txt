# SPDX-License-Identifier: Apache-2.0
braid_layer(cluster DEPS util env value remote schema search json gq core statements data admin operations procedures config http
  identity policy LIBS fmt::fmt)
