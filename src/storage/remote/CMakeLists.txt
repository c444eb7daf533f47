# SPDX-License-Identifier: Apache-2.0
braid_layer(remote DEPS util env value log directory LIBS OpenSSL::Crypto PkgConfig::expat PkgConfig::simdjson
  PkgConfig::zstd fmt::fmt)
