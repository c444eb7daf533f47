# SPDX-License-Identifier: Apache-2.0
braid_layer(json DEPS util value input LIBS fmt::fmt)
