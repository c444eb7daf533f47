# SPDX-License-Identifier: Apache-2.0
braid_layer(cluster DEPS base env store columnar schema embedding gq engine config net identity policy LIBS fmt::fmt)
