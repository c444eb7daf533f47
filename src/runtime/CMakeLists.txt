# SPDX-License-Identifier: Apache-2.0
braid_layer(runtime DEPS base env columnar state schema table index search datum algebra optimizer exec LIBS fmt::fmt)
