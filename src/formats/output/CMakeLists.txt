# SPDX-License-Identifier: Apache-2.0
braid_layer(output DEPS util value columns schema table input LIBS fmt::fmt)
