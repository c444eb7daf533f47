# SPDX-License-Identifier: Apache-2.0
braid_layer(algorithms DEPS util env schema table datum plan runtime LIBS fmt::fmt Boost::headers)
