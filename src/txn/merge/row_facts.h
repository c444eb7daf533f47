// SPDX-License-Identifier: Apache-2.0
// What the marks of both sides say about the rows that both changed. It is collected before the
// rows are merged, so that row_merge.h reads no history and can run on several threads. Threads:
// one.
#pragma once

#include <optional>
#include <unordered_map>
#include <vector>

#include "txn/history/side_marks.h"
#include "txn/merge/constraint_resolver.h"
#include "txn/merge/side_footprints.h"

namespace braid::merge {

/// What a merge knows about its sides besides their rows.
struct SideHistory {
  /// Of ours and theirs. A replay has only those of ours, without a base.
  Sides<std::optional<history::SideMarks>> marks = {};
  /// Of ours and theirs, for every merge. A fast-forward has these, but no marks.
  Sides<std::optional<history::Reach>> writes = {};
  /// Set for a revert or cherry-pick.
  std::optional<table::Replay> replay = {};
  /// Theirs wrote so much that it is cheaper to read the commits of ours than to look rows up.
  bool is_large = false;

  bool is_merge() const { return marks[kTheirs].has_value(); }
};

/// The two sides of a merge, with everything that the rules about corrections read.
struct CorrectedSides {
  const MergeInputs& inputs;
  const MergedTables& tables;
  const SideHistory& history;
  SideChanges& changes;
  /// IdentityJoins::survivors(). May be null.
  const std::set<RowId>* survivors = nullptr;
  /// What the methods below have read.
  struct Cache {
    Sides<std::optional<SideFootprints>> footprints = {};
    NamedTables names = {};
    std::map<std::pair<Side, TableId>, std::unordered_map<std::uint64_t, std::string>> ids = {};
    std::optional<history::Charge> memory = {};
    std::uint64_t salt = 0;
  };
  mutable Cache cache = {};

  std::uint64_t salt() const;
  std::uint64_t hash_of(std::string_view id) const { return table::row_mark_hash(salt(), id); }
  const NamedTables& names() const;
  const NamedTable& names(TableId table) const { return names().at(table); }
  // These two require that it is no replay.
  const history::Reach& reach(Side side) const;
  Result<const SideFootprints*> footprints(Side side) const;
  /// The id with this hash among the rows that the side may have changed, or null.
  Result<const std::string*> changed_id(Side side, TableId table, std::uint64_t row) const;

  Result<history::IdMerge> candidates(const MergedTable& table, Side side) const {
    return changes.candidates(inputs, side, table.slot().types[side]);
  }
  /// False if the side has deleted no row of the table. For ours it is true unless theirs is large.
  Result<bool> may_have_deleted(const MergedTable& table, Side side) const;
  Result<bool> may_both_have_deleted(const MergedTable& table) const;
  /// Requires: history.is_merge().
  const history::SideMarks& marks_of(Side side) const;
  /// For a row that the base and the side have: whether the side has deleted and created it again.
  Result<bool> has_recreated(const MergedTable& table, Side side, const std::string& id) const;
  Result<std::vector<table::Mark>> marks(table::MarkKind kind, const MergedTable& table, Side side,
                                         const std::string& id) const;
};

/// Whether the base and both sides have the table.
bool is_shared(const MergedTable& table);

/// Null if there are none. They count against `memory`.
Result<std::shared_ptr<const RowFactMap>> find_row_facts(const CorrectedSides& sides,
                                                         history::Charge& memory);

}  // namespace braid::merge
