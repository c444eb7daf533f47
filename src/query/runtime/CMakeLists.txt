# SPDX-License-Identifier: Apache-2.0
braid_layer(runtime DEPS util env temporal value columns state schema table index search datum plan LIBS fmt::fmt)
