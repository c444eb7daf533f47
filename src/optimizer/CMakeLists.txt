# SPDX-License-Identifier: Apache-2.0
braid_layer(optimizer DEPS base env columnar schema datum algebra)
