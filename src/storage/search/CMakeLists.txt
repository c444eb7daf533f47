# SPDX-License-Identifier: Apache-2.0
braid_layer(search DEPS util regex env value state schema table LIBS PkgConfig::simdjson PkgConfig::icu
  ${STEMMER_LIBRARY} PkgConfig::re2 fmt::fmt)
