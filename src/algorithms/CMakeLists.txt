# SPDX-License-Identifier: Apache-2.0
braid_layer(algorithms DEPS base env schema table datum algebra runtime LIBS fmt::fmt Boost::headers)
