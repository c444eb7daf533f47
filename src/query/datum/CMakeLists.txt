# SPDX-License-Identifier: Apache-2.0
braid_layer(datum DEPS util regex env temporal value budget schema search
  LIBS PkgConfig::re2 PkgConfig::utf8proc
  PkgConfig::icu fmt::fmt)
