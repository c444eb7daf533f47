# SPDX-License-Identifier: Apache-2.0
braid_layer(store DEPS base env LIBS OpenSSL::Crypto PkgConfig::expat PkgConfig::simdjson fmt::fmt)
