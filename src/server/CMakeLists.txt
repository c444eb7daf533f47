# SPDX-License-Identifier: Apache-2.0
if(TARGET braid_cluster)
  braid_layer(server DEPS base env columnar backend engine config net identity policy cluster LIBS fmt::fmt)
  target_compile_definitions(braid_server PRIVATE BRAID_VERSION="${PROJECT_VERSION}")
endif()
