# SPDX-License-Identifier: Apache-2.0
braid_layer(budget DEPS util env value)
