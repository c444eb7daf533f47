# SPDX-License-Identifier: Apache-2.0
braid_layer(omnigraph DEPS util value schema input json gq core statements operations procedures api http pipeline LIBS fmt::fmt)
