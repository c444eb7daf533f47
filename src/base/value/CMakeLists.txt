# SPDX-License-Identifier: Apache-2.0
braid_layer(value DEPS util temporal LIBS OpenSSL::Crypto PkgConfig::xxhash PkgConfig::simdjson fmt::fmt)
if(TARGET value_test)
  target_link_libraries(value_test PRIVATE PkgConfig::simdjson)  # its flags change the layout of its parser
endif()
