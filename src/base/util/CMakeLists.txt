# SPDX-License-Identifier: Apache-2.0
braid_layer(util LIBS OpenSSL::Crypto PkgConfig::xxhash PkgConfig::simdjson PkgConfig::utf8proc ${ISAL_LIBRARY})
