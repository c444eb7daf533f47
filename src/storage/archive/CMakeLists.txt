# SPDX-License-Identifier: Apache-2.0
braid_layer(archive DEPS util env log state LIBS PkgConfig::zstd fmt::fmt)
