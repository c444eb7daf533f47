# SPDX-License-Identifier: Apache-2.0
braid_layer(identity DEPS base env columnar config net LIBS OpenSSL::Crypto fmt::fmt)
