// SPDX-License-Identifier: Apache-2.0
// Repeats one write for one row, cell by cell, on other inputs than the write had. A merge is
// repeated by row_merge.h.
//
// A step is *contested* if later work and the omission disagree. It reports no conflict: the caller
// computes the history once for each winner, and compares the results.
// Layer: undo. Threads: one.
#pragma once

#include <optional>
#include <vector>

#include "txn/merge/row_cells.h"
#include "txn/merge/row_merge.h"
#include "txn/undo/undo_versions.h"

namespace braid::merge::undo {

/// A row in a merge, as it was recorded.
struct RecordedMerge {
  Sides<MaybeRow> inputs;
  MaybeRow result;
};

/// A row just before another one absorbed it.
struct AbsorbedRow {
  MaybeRow recorded;
  MaybeRow computed;
};

class RowSteps {
 public:
  /// With kOurs later work wins, and with kTheirs the undo. `versions` outlives it.
  RowSteps(Versions& versions, TableId table, Side winner, bool has_whole_rows = false)
      : versions_(versions),
        type_(versions.type(table)),
        winner_(winner),
        has_whole_rows_(has_whole_rows) {}

  /// Whether the other winner could give another result for a step so far.
  bool is_contested() const { return contests_ > 0; }
  /// The number of contests so far that the undo has won.
  std::size_t wins() const { return winner_ == kOurs ? 0 : contests_; }
  /// Notes a contest, and returns whether later work wins it.
  bool later_work_wins();
  /// The cells that later work computed from undone values, and in which both winners agree.
  const CellNames& doubts() const { return doubts_; }

  /// Applies the change from `before` to `after` to another version. `use` is from its footprint.
  MaybeRow apply(MaybeRow before, MaybeRow after, MaybeRow onto, const table::RowUse& use = {});
  /// The same for a row that has absorbed others. It exists if one of those does, and has their
  /// computed values. Without `before`, it is an edge that only continues them.
  MaybeRow absorb(MaybeRow before, MaybeRow after, MaybeRow onto, std::vector<AbsorbedRow> absorbed,
                  const table::RowUse& use);
  /// Gives another version what a write found in `found`. Unless it `is_certain` that the write
  /// found this row, that is contested.
  MaybeRow find(MaybeRow found, MaybeRow onto, const table::RowUse& use, bool is_certain);

  /// `is_released`: what the recorded merge decided about this row because of other rows no longer
  /// holds.
  MaybeRow repeat(Sides<MaybeRow> inputs, RecordedMerge recorded, RowRules rules, bool is_released);
  /// Sets `is_disputed` for a conflict. What the sides dispute keeps the version of the base.
  MaybeRow merge(const Sides<MaybeRow>& inputs, const schema::RecordType* declaring,
                 bool& is_disputed) const;
  /// Merges two rows of one side. What they dispute is decided as in the `recorded` result.
  MaybeRow fold(const Sides<MaybeRow>& rows, MaybeRow recorded,
                const schema::RecordType* declaring) const;
  /// Whether they differ at most in the order of a union, or in the rounding of a sum.
  bool are_alike(MaybeRow one, MaybeRow other) const;
  /// Whether the inputs merge without a conflict, but to another row than the recorded one.
  bool is_overruled(const RecordedMerge& recorded, const schema::RecordType* declaring) const;
  /// What later work keeps of a row that only omitted work made: its values that have no rule.
  table::RowImage kept(table::RowImage row) const;

 private:
  struct Repetition;
  /// The merged row if ours wins all conflicts, and if theirs does.
  Sides<MaybeRow> merge_for_both(const Sides<MaybeRow>& inputs, RowRules rules) const;
  /// The version whose cell a repeated merge takes.
  const MaybeRow& repeat_cell(const Cell& cell, const Repetition& merge);
  void apply_cell(const RowCells& row, const Cell& cell, const MaybeRow& before,
                  const table::RowImage& after, const table::RowUse& use, table::RowImage& onto);
  std::optional<Value> combine_step(const RowCells& row, const Cell& cell, const MaybeRow& before,
                                    const table::RowImage& after,
                                    const table::RowImage& onto) const;
  std::optional<Value> combine_plans(const Value& base, const Value& one, const Value& other) const;
  void clear_rule_values(const RowCells& row, table::RowImage& values) const;
  void fill_required(const RowCells& row, const table::RowImage& from, table::RowImage& to) const;

  Versions& versions_;
  schema::TypeRef type_;
  Side winner_;
  bool has_whole_rows_;
  std::size_t contests_ = 0;
  CellNames doubts_;
};

}  // namespace braid::merge::undo
