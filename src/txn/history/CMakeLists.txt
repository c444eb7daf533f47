# SPDX-License-Identifier: Apache-2.0
braid_layer(history DEPS util env value budget log state archive schema table fragments manifest commit LIBS fmt::fmt)
