# SPDX-License-Identifier: Apache-2.0
braid_layer(schema DEPS util regex value LIBS PkgConfig::re2 PkgConfig::utf8proc fmt::fmt)
