# SPDX-License-Identifier: Apache-2.0
braid_layer(revise DEPS util env value state schema table index commit history write domain merge undo load LIBS fmt::fmt)
