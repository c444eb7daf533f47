# SPDX-License-Identifier: Apache-2.0
braid_layer(shared DEPS base env columnar store log backend LIBS fmt::fmt)
