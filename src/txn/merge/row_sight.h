// SPDX-License-Identifier: Apache-2.0
// What a caller with row rules may learn from the plan of its proposal (history::Store::proposer).
// The plan reads all rows, so that it is the one that any other caller gets. It is refused with one
// fixed error if a hidden row takes part in it. Without a proposer, every check here succeeds.
// Threads: one.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "txn/merge/constraint_resolver.h"
#include "txn/merge/violations.h"

namespace braid::merge {

/// The commit without the rows that are hidden from the proposer.
history::CommitView proposers_view(const history::Store& store, history::CommitView view);

class RowSight {
 public:
  /// Both outlive this. The inputs have all rows. Unless it `withholds`, a row is hidden only by
  /// its values in the inputs.
  RowSight(const history::Store& store, const MergeInputs& inputs, bool withholds = true);

  bool is_restricted() const { return !versions_.empty(); }
  /// Whether the row is hidden in any input. `type` is one of that side.
  Result<bool> hides(Side side, schema::TypeRef type, const std::string& id) const;
  Result<bool> hides(const MergedTable& table, const std::string& id) const;
  /// `denied` if hides().
  Status require(const MergedTable& table, const std::string& id) const;
  /// The same for an id of a table of any input.
  Status require(TableId table, const std::string& id) const;

  /// The proposal changes no schema, and only rows that are visible, with their endpoints, in each
  /// input that has them.
  Status check_proposal() const;
  /// The row of the result in a table of the result.
  using MergedRow = std::function<Result<MaybeRow>(TableId table, const std::string& id)>;
  /// The result has the target's schema, and the rows that combine both sides are visible.
  Status check_result(const schema::Schema& merged, const MergedTables& tables,
                      const MergedRow& row_of) const;
  /// What an update changes among the rows that the proposer sees before or after it. Requires:
  /// the other checks have succeeded.
  Result<std::vector<TypeChange>> visible_totals(const MergedTables& tables,
                                                 const MergedRow& row_of) const;
  /// No conflict is about a hidden row. `tables_of_conflicts` is Conflicts::tables().
  Status check_conflicts(const MergeResult& result, const MergedTables& tables,
                         const std::map<std::size_t, TableId>& tables_of_conflicts) const;

 private:
  Status require(Side side, schema::TypeRef type, const std::string& id) const;
  bool may_hide(Side side, schema::TypeRef type) const;
  Status check_changed_rows(schema::TypeRef type) const;
  Status check_combined_rows(const MergedTable& table, const MergedRow& row_of) const;
  Status count_visible(const MergedTable& table, history::IdMerge& ids, const MergeInputs& seen,
                       const MergedRow& row_of, ChangeSummary& summary) const;
  Status check_conflict(const MergeConflict& conflict, const MergedTable& table,
                        const MergedTables& tables) const;
  Status check_counted_edges(const std::string& node, const MergedTable& counted,
                             const MergedTables& tables) const;

  const history::Store& store_;
  const MergeInputs& inputs_;
  /// The side of the proposal.
  Side own_;
  /// The commits of all inputs, without their hidden rows.
  std::vector<table::Image> versions_;
  mutable std::optional<SideChanges> changes_;
};

/// RowSight::check_proposal() for a commit to the source that is no merge. `target` is null if
/// that commit does not depend on the target's rows.
Status check_proposal(const history::Store& store, const history::CommitView& source,
                      const manifest::Branch& target_branch, const history::CommitView* target);

/// The rows that such a commit changes are visible before and after it, and so are those of its
/// violations.
Status check_amendment(const history::CommitView& source, Draft& draft,
                       std::span<const Violation> violations);

}  // namespace braid::merge
