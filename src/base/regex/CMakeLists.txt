# SPDX-License-Identifier: Apache-2.0
braid_layer(regex DEPS util LIBS PkgConfig::re2)
