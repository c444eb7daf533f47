# SPDX-License-Identifier: Apache-2.0
braid_layer(config ALONE DEPS util value LIBS fmt::fmt PkgConfig::yaml)
