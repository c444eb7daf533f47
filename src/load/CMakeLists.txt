# SPDX-License-Identifier: Apache-2.0
braid_layer(load DEPS base env columnar log state schema table LIBS PkgConfig::simdjson PkgConfig::zlib PkgConfig::zstd
  PkgConfig::lzma ${BZ2_LIBRARY} fmt::fmt)
