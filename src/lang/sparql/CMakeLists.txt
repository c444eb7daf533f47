# SPDX-License-Identifier: Apache-2.0
braid_layer(sparql DEPS base env temporal datum rdf LIBS fmt::fmt OpenSSL::Crypto PkgConfig::re2 PkgConfig::utf8proc)
