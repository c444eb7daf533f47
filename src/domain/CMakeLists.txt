# SPDX-License-Identifier: Apache-2.0
braid_layer(domain DEPS base env columnar state manifest commit LIBS fmt::fmt)
