# SPDX-License-Identifier: Apache-2.0
braid_layer(gds DEPS util env value schema table datum plan runtime algorithms apoc LIBS fmt::fmt Boost::headers)
