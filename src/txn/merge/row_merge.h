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

/// What decides the merge of a row besides its versions. Both may be null.
struct RowRules {
  const RowFacts* facts = nullptr;
  /// The version of the table whose merge rules apply.
  const schema::RecordType* declaring = nullptr;
};
/// merge_row() for a merge of bases, and for one that an undo repeats.
Result<MaybeRow> merge_row_by(RowRules rules, const TableCells& table, const std::string& id,
                              Sides<MaybeRow> rows, std::vector<MaybeRow> rivals,
                              Conflicts& conflicts);

/// What a merge does to one of our rows.
struct MergedChange {
  /// In the columns of the result. Not set either if the result does not continue our table.
  std::optional<table::StoredRow> before;
  MaybeRow after;
  /// False if the row stays as ours has it, whatever that is.
  bool is_merged = false;
};

/// Reads the versions of a row and merges them. `ours` may be later than the table's input.
Result<MergedChange> merge_stored_row(const MergedTable& table, const table::Image& ours,
                                      const std::string& id, Conflicts& conflicts);

}  // namespace braid::merge
