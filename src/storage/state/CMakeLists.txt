# SPDX-License-Identifier: Apache-2.0
braid_layer(state DEPS util env LIBS ${BRAID_ROCKSDB} fmt::fmt)
