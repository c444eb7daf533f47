# SPDX-License-Identifier: Apache-2.0
braid_layer(packstream DEPS util temporal value datum LIBS fmt::fmt)
