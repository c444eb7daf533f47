# SPDX-License-Identifier: Apache-2.0
braid_layer(procedures DEPS util env value budget json write plan cypher core statements data operations api LIBS fmt::fmt)
# The whole C++ library.
add_library(braid_engine ALIAS ${layer_library})
