// SPDX-License-Identifier: Apache-2.0
// An input of a merge as it would be after a join.
// Layer: merge. Threads: one.
#pragma once

#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "txn/commit/revision_change.h"
#include "txn/merge/merge_input.h"

namespace braid::merge {

/// The edges at a node. Here a RowId has the table of the input.
Result<std::set<RowId>> edges_at(const MergeInput& input, const RowId& node);

class RenamedInput final : public MergeInput {
 public:
  /// Returns the one row that takes the place of both. `moved` has had the id `earlier_id`.
  using Fold =
      std::function<Result<table::RowImage>(schema::TypeRef type, const std::string& earlier_id,
                                            table::RowImage present, table::RowImage moved)>;

  /// `original` outlives it.
  RenamedInput(const history::Store& store, const MergeInput& original)
      : original_(original), memory_(store) {}

  /// Gives rows other ids, and their edges other ends. `fold` is called if an id is taken.
  Status rename(const std::map<RowId, std::string>& ids, const Fold& fold);
  Status replace(const RowId& id, MaybeRow row);

  const std::map<RowId, MaybeRow>& replaced() const { return rows_; }
  const std::vector<commit::JoinedRow>& renamed() const { return renamed_; }

  const std::shared_ptr<const schema::Catalog>& catalog() const override {
    return original_.catalog();
  }
  std::vector<const history::CommitView*> commits() const override { return original_.commits(); }
  Result<MaybeRow> row(TableId table, const std::string& id) const override;
  Result<MaybeRow> brief_row(TableId table, const std::string& id) const override;
  Result<std::vector<std::string>> edges_from(TableId table,
                                              const std::string& node) const override {
    return with_moved_edges(original_.edges_from(table, node), leaving_, {table, node});
  }
  Result<std::vector<std::string>> edges_to(TableId table, const std::string& node) const override {
    return with_moved_edges(original_.edges_to(table, node), arriving_, {table, node});
  }

 private:
  using EdgeLists = std::map<RowId, std::set<std::string>>;

  Result<std::vector<std::string>> with_moved_edges(Result<std::vector<std::string>> stored,
                                                    const EdgeLists& moved,
                                                    const RowId& node) const;

  const MergeInput& original_;
  history::Charge memory_;
  std::map<RowId, MaybeRow> rows_;
  std::vector<commit::JoinedRow> renamed_;
  EdgeLists leaving_;
  EdgeLists arriving_;
};

}  // namespace braid::merge
