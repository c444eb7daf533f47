# SPDX-License-Identifier: Apache-2.0
braid_layer(domain DEPS base env columnar log state table manifest commit LIBS fmt::fmt OpenSSL::Crypto)
