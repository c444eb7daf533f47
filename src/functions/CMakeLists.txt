# SPDX-License-Identifier: Apache-2.0
braid_layer(functions DEPS base env temporal columnar datum LIBS fmt::fmt PkgConfig::re2 PkgConfig::utf8proc)
