# SPDX-License-Identifier: Apache-2.0
braid_layer(manifest DEPS base env columnar log state schema table LIBS fmt::fmt)
if(TARGET manifest_test)
  # Copies of one branch map on threads: CI also runs the program under ThreadSanitizer.
  set_tests_properties(manifest PROPERTIES LABELS "unit;threads")
endif()
