# SPDX-License-Identifier: Apache-2.0
braid_layer(gq DEPS util env temporal value schema datum plan LIBS fmt::fmt)
if(BRAID_TESTS)
  target_link_libraries(gq_test PRIVATE braid_ir_support)
endif()
