# SPDX-License-Identifier: Apache-2.0
braid_layer(config DEPS util value LIBS fmt::fmt PkgConfig::yaml)
