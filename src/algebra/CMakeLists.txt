# SPDX-License-Identifier: Apache-2.0
braid_layer(algebra DEPS base env columnar schema datum LIBS fmt::fmt)
