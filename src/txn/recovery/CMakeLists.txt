# SPDX-License-Identifier: Apache-2.0
braid_layer(recovery DEPS util env log state archive schema table manifest commit LIBS fmt::fmt)
