# SPDX-License-Identifier: Apache-2.0
braid_layer(tabular DEPS base env temporal columnar log state schema table load
  LIBS PkgConfig::simdjson fmt::fmt)
