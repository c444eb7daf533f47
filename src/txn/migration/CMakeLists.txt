# SPDX-License-Identifier: Apache-2.0
braid_layer(migration DEPS util env temporal value schema table commit history write merge LIBS fmt::fmt)
