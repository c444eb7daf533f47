# SPDX-License-Identifier: Apache-2.0
braid_layer(merge DEPS util env temporal value budget columns log state schema table index manifest input commit history write domain
  LIBS PkgConfig::icu fmt::fmt)
