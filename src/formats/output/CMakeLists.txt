# SPDX-License-Identifier: Apache-2.0
braid_layer(output DEPS util value columns table input LIBS fmt::fmt)
