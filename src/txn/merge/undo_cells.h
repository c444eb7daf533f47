// SPDX-License-Identifier: Apache-2.0
// Repeats one commit for one row, cell by cell, on other inputs than the commit had.
//
// A step is *contested* if later work and the omission disagree. It reports no conflict: the caller
// computes the history once for each winner, and compares the results.
// Threads: one.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "txn/merge/schemaless_columns.h"
#include "txn/merge/undo_versions.h"

namespace braid::merge::undo {

/// The cells of the versions of one typed row, schemaless row or declaration.
class RowCells {
 public:
  /// `type` is empty for a declaration. It rewrites schemaless versions, until restore().
  RowCells(schema::TypeRef type, const std::vector<MaybeRow*>& versions);

  const std::vector<Cell>& cells() const { return cells_; }
  /// Null unless the row is schemaless.
  const SchemalessColumns* columns() const { return columns_ ? &*columns_ : nullptr; }
  /// By the declarations of `declaring`, which is a version of the type or null.
  std::optional<schema::MergeRule> rule(const Cell& cell,
                                        const schema::RecordType* declaring) const;
  /// The value from which an inserted row starts.
  Value initial(const Cell& cell) const;
  void restore(MaybeRow& row) const;

 private:
  schema::TypeRef type_;
  std::vector<std::string> labels_;
  std::optional<SchemalessColumns> columns_;
  std::vector<Cell> cells_;
};

/// A row in a merge, as it was recorded.
struct RecordedMerge {
  Sides<MaybeRow> inputs;
  MaybeRow result;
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
  bool is_contested() const { return is_contested_; }
  /// Notes a contest, and returns whether later work wins it.
  bool later_work_wins();

  /// Applies the change from `before` to `after` to another version.
  MaybeRow apply(MaybeRow before, MaybeRow after, MaybeRow onto);
  /// Merges by the rules that `declaring` has. `is_released`: what the recorded merge decided about
  /// this row because of other rows no longer holds.
  MaybeRow repeat(Sides<MaybeRow> inputs, RecordedMerge recorded,
                  const schema::RecordType* declaring, bool is_released);
  /// Sets `is_disputed` for a conflict. What the sides dispute keeps the version of the base.
  MaybeRow merge(Sides<MaybeRow> inputs, const schema::RecordType* declaring,
                 bool& is_disputed) const;
  /// Whether they differ at most in the order of a union, or in the rounding of a sum.
  bool are_alike(MaybeRow one, MaybeRow other) const;
  /// Whether the inputs merge without a conflict, but to another row than the recorded one.
  bool is_overruled(const RecordedMerge& recorded, const schema::RecordType* declaring) const;
  /// What later work keeps of a row that only omitted work made: its values that have no rule.
  table::RowImage kept(table::RowImage row) const;

 private:
  /// Sets the cell of `merged`, which starts as ours. Returns false for a conflict.
  bool merge_cell(const RowCells& row, const Cell& cell, const Sides<MaybeRow>& inputs,
                  const schema::RecordType* declaring, table::RowImage& merged) const;
  void repeat_cell(const RowCells& row, const Cell& cell, const Sides<MaybeRow>& inputs,
                   const RecordedMerge& recorded, const schema::RecordType* declaring,
                   table::RowImage& merged);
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
  bool is_contested_ = false;
};

}  // namespace braid::merge::undo
