# SPDX-License-Identifier: Apache-2.0
braid_layer(operations DEPS util env value schema search input json output commit domain maintenance datum gq cypher sparql core
  statements data admin LIBS PkgConfig::utf8proc fmt::fmt)
target_compile_definitions(${layer_library} PRIVATE BRAID_VERSION="${PROJECT_VERSION}")
