# SPDX-License-Identifier: Apache-2.0
if(NOT TARGET braid_policy)
  return()
endif()
braid_layer(cluster DEPS base env columnar schema embedding gq engine config identity policy LIBS fmt::fmt)
