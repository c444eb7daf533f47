# SPDX-License-Identifier: Apache-2.0
braid_layer(embedding DEPS base env columnar table LIBS PkgConfig::simdjson fmt::fmt)
