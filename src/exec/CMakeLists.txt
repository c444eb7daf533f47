# SPDX-License-Identifier: Apache-2.0
braid_layer(exec DEPS base env columnar schema state table index)
