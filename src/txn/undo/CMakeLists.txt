# SPDX-License-Identifier: Apache-2.0
braid_layer(undo DEPS util env value schema table manifest commit history write merge LIBS fmt::fmt)
