# SPDX-License-Identifier: Apache-2.0
braid_layer(cluster DEPS util env value remote schema search gq engine config http identity policy json LIBS
  fmt::fmt)
