# SPDX-License-Identifier: Apache-2.0
braid_layer(temporal DEPS util LIBS fmt::fmt ${CCTZ_LIBRARY})
