// SPDX-License-Identifier: Apache-2.0
// Turns pairs of old and new rows into changes, and collects their totals and the moved edges.
// Threads: one.
#pragma once

#include <optional>
#include <vector>

#include "storage/schema/evolution.h"
#include "storage/table/change_builder.h"
#include "txn/commit/revision_change.h"
#include "txn/history/shown_rows.h"
#include "txn/history/store.h"

namespace braid::merge {

struct FinishedRows {
  table::BuiltChanges built;
  std::vector<commit::MovedEdge> moved_edges;
  /// Without rows that are only reindexed.
  std::vector<TypeChange> totals;
  history::Charge memory;
};

class ChangeSummary {
 public:
  /// Requires: at least one of the rows exists.
  table::RowChange add(schema::TypeRef type, const std::optional<table::StoredRow>& before,
                       std::optional<table::RowImage>&& after);
  void add(ChangeSummary&& other);
  /// For rows that are counted without being read.
  history::TypeTotals& totals() { return totals_; }
  /// Sets the totals, the counts and the moved edges.
  FinishedRows finish() &&;

 private:
  history::TypeTotals totals_;
  std::vector<commit::MovedEdge> moved_edges_;
};

}  // namespace braid::merge
