// SPDX-License-Identifier: Apache-2.0
// Reports a conflict between two pieces of work, and takes the loser's out of the merged rows. The
// edges of a node that goes follow it, and so do the new nodes that only they connected.
// Layer: merge. Threads: one.
#pragma once

#include <map>
#include <set>

#include "txn/merge/row_cells.h"
#include "txn/merge/row_facts.h"

namespace braid::merge {

/// What one side has at stake in a conflict.
struct Stake {
  /// Its changes. An empty set stands for all changes of the row.
  std::map<RowId, CellNames> changes = {};
  /// New nodes among them that stay if other edges of the side need them.
  std::set<RowId> shared_nodes = {};
  /// The rows because of which the other side's work must go. An undo of these releases it.
  std::set<RowId> causes = {};

  void add(const RowId& row, std::optional<table::CellName> cell);
};

/// The letters with which the detail of a kOverruled mark begins.
inline constexpr char kOverruledRow = 'o';
inline constexpr char kOverrulingRow = 'c';

class Disputes {
 public:
  /// All outlive it. The draft has the merged rows.
  Disputes(const CorrectedSides& sides, Draft& draft, Conflicts& conflicts)
      : sides_(sides), draft_(draft), conflicts_(conflicts) {}

  const CorrectedSides& sides() const { return sides_; }
  Draft& draft() const { return draft_; }
  const Conflicts& conflicts() const { return conflicts_; }

  /// Completes and reports the conflict, which is about a row of `table`. Returns the side whose
  /// stake it has taken back, or kBase for neither.
  Result<Side> settle(MergeConflict conflict, TableId table, const Sides<Stake>& stakes);
  /// The number of times that settle() has changed a row.
  std::uint64_t taken_back() const { return taken_back_; }
  /// Keeps `kept` in place of an equal new edge of the other side.
  Status keep_one(const RowId& kept, const RowId& dropped);
  /// Whether keep_one() has had the row.
  bool is_twin(const RowId& row) const { return twins_.contains(row); }
  /// Whether the row belongs to a replacement about which someone has decided.
  bool is_decided(const RowId& row) const { return decided_.contains(row); }
  /// Notes that the merge has chosen this edge over another.
  void mark_as_chosen(const RowId& edge);

  /// `(:Person {name: "Ann"})`, as the first of ours, theirs and the base has the row.
  Result<std::string> text_of(const RowId& row) const;
  std::vector<table::Mark> take_marks() && { return std::move(marks_).take(); }

 private:
  using Rows = std::map<RowId, MaybeRow>;
  class Removal;
  Result<std::vector<std::string>> describe(const Rows& rows) const;

  const CorrectedSides& sides_;
  Draft& draft_;
  Conflicts& conflicts_;
  std::set<RowId> twins_;
  std::set<RowId> decided_;
  std::uint64_t settled_ = 0;
  std::uint64_t taken_back_ = 0;
  table::MarkCollector marks_;
};

}  // namespace braid::merge
