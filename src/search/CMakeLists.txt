# SPDX-License-Identifier: Apache-2.0
braid_layer(search DEPS base env columnar schema state table
  LIBS PkgConfig::icu ${STEMMER_LIBRARY} fmt::fmt)
