# SPDX-License-Identifier: Apache-2.0
braid_layer(core DEPS util env value budget log directory remote state archive schema table index search fragments
  manifest input output commit recovery history projection write domain merge migration load revise maintenance datum
  plan runtime algorithms cypher gds LIBS fmt::fmt)
if(BRAID_TESTS)  # they exercise the layers below through a whole graph
  target_link_libraries(core_test PRIVATE braid_engine)
endif()
