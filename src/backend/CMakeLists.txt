# SPDX-License-Identifier: Apache-2.0
braid_layer(backend DEPS base env log LIBS fmt::fmt)
