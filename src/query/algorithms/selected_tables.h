// SPDX-License-Identifier: Apache-2.0
// Resolves the options `labels` and `types` against the schema.
// Layer: algorithms. Threads: pure functions.
#pragma once

#include <vector>

#include "query/algorithms/options.h"
#include "storage/schema/schema.h"

namespace braid::algorithms {

struct SelectedTables {
  std::vector<TableId> nodes;
  /// Only those that join two of the node tables.
  std::vector<TableId> edges;
};

/// In a schemaless graph, the caller must still filter the rows. In a typed graph, an unknown name
/// is a `type_error` {option}.
Result<SelectedTables> select_tables(const schema::Schema& schema, const Options& options);

}  // namespace braid::algorithms
