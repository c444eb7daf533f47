# SPDX-License-Identifier: Apache-2.0
braid_layer(http ALONE DEPS util env value LIBS Boost::headers OpenSSL::SSL Threads::Threads fmt::fmt)
# A client can trip an assertion in Beast 1.74 with a valid last chunk that arrives in pieces.
target_compile_definitions(braid_http PRIVATE BOOST_DISABLE_ASSERTS)
