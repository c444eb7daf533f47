# SPDX-License-Identifier: Apache-2.0
braid_layer(value DEPS util temporal LIBS PkgConfig::xxhash PkgConfig::simdjson fmt::fmt)
