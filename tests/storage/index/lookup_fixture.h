// SPDX-License-Identifier: Apache-2.0
// Runs index lookups on the snapshots of a graph.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "storage/index/secondary.h"
#include "support/graph_fixture.h"

namespace braid::graph_test {

struct LookupResult {
  std::vector<table::RowImage> rows;
  std::vector<std::string> ids;
  std::uint64_t entries_read = 0;
};

/// Reads the first node table unless the lookup names another.
inline Result<LookupResult> look_up(const table::Image& image, index::IndexStore& store,
                                    index::Lookup lookup, std::size_t limit = SIZE_MAX) {
  if (lookup.table == TableId{}) lookup.table = image.schema().node_types()[0].id;
  BRAID_ASSIGN(const auto cursor, index::open(image, lookup, store));
  LookupResult result;
  while (result.ids.size() < limit) {
    BRAID_ASSIGN(const auto match, cursor->next());
    if (!match) break;
    BRAID_ASSIGN(const table::StoredRow stored, image.read(lookup.table, match->pointer));
    EXPECT_EQ(stored.row.id, match->id);
    result.rows.push_back(stored.row);
    result.ids.push_back(match->id);
  }
  result.entries_read = cursor->entries_read();
  return result;
}

inline index::Lookup by(std::string property, std::vector<Value> equal = {}) {
  return {.table = {}, .properties = {std::move(property)}, .equal = std::move(equal)};
}

}  // namespace braid::graph_test
