# SPDX-License-Identifier: Apache-2.0
braid_layer(tabular DEPS base env temporal columnar log state schema table load
  LIBS PkgConfig::simdjson fmt::fmt PkgConfig::utf8proc)

target_link_libraries(braid_tabular PRIVATE duckdb_api)
target_include_directories(braid_tabular SYSTEM PRIVATE ${PROJECT_BINARY_DIR}/src/columnar/generated)
add_dependencies(braid_tabular generated_headers)
