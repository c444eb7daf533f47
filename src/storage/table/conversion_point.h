// SPDX-License-Identifier: Apache-2.0
// Where a branch went from schemaless to typed. Its rows moved to new tables and kept their ids.
// Threads: pure functions.
#pragma once

#include "storage/table/schema_version.h"

namespace braid::table {

inline bool is_conversion(const SchemaVersion& version) {
  return version.previous != nullptr && version.previous->catalog->schema().is_schemaless() &&
         !version.catalog->schema().is_schemaless();
}

/// The conversion among this version and those before it, or null.
inline const SchemaVersion* conversion_of(const SchemaVersion& version) {
  if (version.catalog->schema().is_schemaless()) return nullptr;
  const SchemaVersion* at = &version;
  while (at != nullptr && !is_conversion(*at)) at = at->previous.get();
  return at;
}

/// The table that held the nodes or the edges before a conversion.
inline TableId table_before(const SchemaVersion& conversion, bool is_edge) {
  const schema::Schema& before = conversion.previous->catalog->schema();
  return is_edge ? before.edge_types().front().id : before.node_types().front().id;
}

}  // namespace braid::table
