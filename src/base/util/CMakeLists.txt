# SPDX-License-Identifier: Apache-2.0
braid_layer(util LIBS OpenSSL::Crypto PkgConfig::xxhash ${ISAL_LIBRARY})
