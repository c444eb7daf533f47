# SPDX-License-Identifier: Apache-2.0
braid_layer(datum DEPS base env temporal columnar LIBS fmt::fmt)
