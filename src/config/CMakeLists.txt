# SPDX-License-Identifier: Apache-2.0
braid_layer(config DEPS base columnar load LIBS fmt::fmt PkgConfig::yaml)
