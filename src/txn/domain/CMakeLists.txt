# SPDX-License-Identifier: Apache-2.0
braid_layer(domain DEPS util env value log state table manifest commit LIBS fmt::fmt OpenSSL::Crypto)
