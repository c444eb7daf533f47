# SPDX-License-Identifier: Apache-2.0
braid_layer(shared DEPS base env store log backend LIBS fmt::fmt)
