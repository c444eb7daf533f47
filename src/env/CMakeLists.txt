# SPDX-License-Identifier: Apache-2.0
braid_layer(env DEPS base LIBS Threads::Threads OpenSSL::Crypto fmt::fmt)
if(BRAID_TESTS)
  set_tests_properties(env PROPERTIES LABELS "unit;threads")
  target_link_libraries(env_test PRIVATE ${JEMALLOC_LIBRARY})  # for freed_memory_test.cc
endif()
