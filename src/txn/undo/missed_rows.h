// SPDX-License-Identifier: Apache-2.0
// Finds the rows that an undo brings back, and that a later write has missed because the undone
// work had deleted them. A DELETE would have deleted such a row, and a MERGE has created it again.
// Errors: as Versions.
// Layer: undo. Threads: one.
#pragma once

#include <map>
#include <optional>

#include "txn/merge/changed_reads.h"
#include "txn/undo/undo_scope.h"
#include "txn/undo/undo_versions.h"

namespace braid::merge::undo {

class MissedRows {
 public:
  /// Both outlive it.
  MissedRows(const Scope& scope, Versions& versions);

  bool empty() const { return writes_.writes().empty(); }
  /// Whether a write after the toggled commit `writer` may have matched a row that is missing
  /// because of that commit.
  Result<bool> is_missed(TableId table, const table::RowImage& row, Position writer);

 private:
  const Scope& scope_;
  Versions& versions_;
  SideFootprints writes_;
  NamedTables tables_;
  /// The patterns are matched in this version, which has the row.
  Position version_;
  std::optional<ChangedReads> reads_;
};

}  // namespace braid::merge::undo
