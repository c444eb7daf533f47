# SPDX-License-Identifier: Apache-2.0
braid_layer(local DEPS util env value json engine operations api LIBS fmt::fmt)
