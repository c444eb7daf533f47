// SPDX-License-Identifier: Apache-2.0
// Merges the versions of one row, cell by cell.
// Threads: one.
#pragma once

#include <string>
#include <vector>

#include "txn/merge/conflicts.h"
#include "txn/merge/merged_table.h"

namespace braid::merge {

/// `rivals`: BaseRow::rivals. Where a conflict is unresolved, the result has our value.
Result<MaybeRow> merge_row(const MergedTable& table, const std::string& id, Sides<MaybeRow> rows,
                           std::vector<MaybeRow> rivals, Conflicts& conflicts);

}  // namespace braid::merge
