// SPDX-License-Identifier: Apache-2.0
// Finds the points in a record, which raise the graph to columnar::kPointFormat. Those in data
// files raise it when the file is finished.
// Layer: commit. Threads: pure functions.
#pragma once

#include <algorithm>

#include "base/value/point.h"
#include "txn/commit/prepared_change.h"

namespace braid::commit {

inline bool stores_point(const table::ChangeSet& changes) {
  for (const table::TableChanges& changed : changes.tables) {
    for (const table::RowChange& each : changed.rows) {
      if (std::ranges::any_of(each.row.values, columnar::contains_point)) return true;
    }
  }
  return false;
}

inline bool stores_point(const PreparedChange& change) {
  for (const DomainRequest& request : change.operations) {
    if (request.domain != "merge") continue;
    for (const Value& resolution : request.arguments.values) {
      const auto* const document = resolution.as<Blob>();
      if (document != nullptr && columnar::encoded_document_contains_point(document->bytes))
        return true;
    }
  }
  return stores_point(change.built.changes);
}

}  // namespace braid::commit
