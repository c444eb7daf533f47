# SPDX-License-Identifier: Apache-2.0
braid_layer(algorithms DEPS util env schema table index datum plan runtime LIBS fmt::fmt Boost::headers)
