# SPDX-License-Identifier: Apache-2.0
braid_layer(merge DEPS util env value budget log state schema table manifest input commit history write domain LIBS
  fmt::fmt)
