# SPDX-License-Identifier: Apache-2.0
braid_layer(sparql DEPS util regex env temporal value schema table datum LIBS PkgConfig::serd fmt::fmt
  OpenSSL::Crypto PkgConfig::re2)
