// SPDX-License-Identifier: Apache-2.0
// Finds the bad rows that only a refresh has. They fail it, unless it skips bad rows.
// Layer: load.
// Threads: the caller of the load.
#pragma once

#include <functional>
#include <string_view>

#include "txn/load/planned_rows.h"

namespace braid::write {

using RowTest = std::function<Result<bool>(TableId table, std::string_view id)>;

/// Rejects every row whose key a source has given to different rows.
Status reject_repeated_keys(PlannedRows& load, const RowTest& is_repeated);
/// Rejects the edges at the nodes that have left their files.
Status reject_orphan_edges(PlannedRows& load, const schema::Schema& schema,
                           const RowTest& is_leaving);

}  // namespace braid::write
