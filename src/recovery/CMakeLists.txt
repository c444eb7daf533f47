# SPDX-License-Identifier: Apache-2.0
braid_layer(recovery DEPS base env log state schema table manifest commit LIBS fmt::fmt)
