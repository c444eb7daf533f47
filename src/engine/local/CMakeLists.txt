# SPDX-License-Identifier: Apache-2.0
braid_layer(local DEPS util env value json core statements admin operations procedures api LIBS fmt::fmt)
