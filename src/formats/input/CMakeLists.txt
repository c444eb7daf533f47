# SPDX-License-Identifier: Apache-2.0
braid_layer(input DEPS util env temporal value columns schema table LIBS PkgConfig::simdjson PkgConfig::zlib
  PkgConfig::zstd PkgConfig::lzma ${BZ2_LIBRARY} PkgConfig::utf8proc PkgConfig::expat PkgConfig::sqlite PkgConfig::zip
  PkgConfig::icu duckdb_api fmt::fmt)
target_include_directories(${layer_library} SYSTEM PRIVATE ${PROJECT_BINARY_DIR}/src/base/columns/generated)
add_dependencies(${layer_library} generated_headers)
