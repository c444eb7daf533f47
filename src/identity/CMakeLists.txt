# SPDX-License-Identifier: Apache-2.0
if(TARGET braid_config AND TARGET braid_net)
  braid_layer(identity DEPS base env columnar config net LIBS OpenSSL::Crypto fmt::fmt)
endif()
