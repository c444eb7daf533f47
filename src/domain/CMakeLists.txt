# SPDX-License-Identifier: Apache-2.0
braid_layer(domain DEPS base env columnar state commit LIBS fmt::fmt)
