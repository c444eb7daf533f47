# SPDX-License-Identifier: Apache-2.0
braid_layer(omnigraph DEPS util value schema input json gq engine operations api http pipeline LIBS fmt::fmt)
