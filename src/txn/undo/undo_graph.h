// SPDX-License-Identifier: Apache-2.0
// The commits that an undo examines: their parents, what they omit, and the rows that they wrote.
// Ancestry comes from the records, so the merges of every release are treated alike.
// Threads: one.
#pragma once

#include <cstddef>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "txn/history/diff_candidates.h"
#include "txn/history/reach.h"

namespace braid::merge::undo {

/// Named declarations are recomputed as the rows of this table. Their ids are their names.
inline constexpr TableId kDeclarations{};

struct RowKey {
  TableId table;
  std::string id;
  friend auto operator<=>(const RowKey&, const RowKey&) = default;
};

/// Position 0 stands for the empty graph before the first commit.
using Commits = std::vector<Position>;

struct Commit {
  CommitId id;
  Position position;
  BranchIncarnation branch;
  Position catalog;
  Position parent;
  /// Of a merge; otherwise 0.
  Position source = {};
  /// Those that it wrote.
  std::vector<TableId> tables = {};
  std::string principal = {};
  /// Not empty for an undo.
  std::vector<history::CommitSpan> omits = {};
  /// The commits whose change of a number it has inverted without omitting them.
  std::set<Position> inverts = {};
  /// A merge that is known to have had no conflict.
  bool is_clean = false;
  std::vector<commit::JoinedRow> joined = {};
  /// A hash of its purpose, and CommitFootprint::finder.
  std::uint64_t purpose = 0;
  std::uint32_t finder = 0;
  /// Its own. It is empty if the commit has recorded nothing, or has expired.
  table::CommitFootprint footprint = {};
  /// Of a merge, its kOverruled marks.
  std::vector<table::Mark> overruled = {};

  bool has_removals = false;

  bool is_merge() const { return source != Position{}; }
  bool is_undo() const { return !omits.empty(); }
  /// What it did with the row that has this table::row_mark_hash(), or may have done.
  table::RowUse use_of(TableId table, std::uint64_t row) const;
};

/// How two sides of a merge relate. Each list has the newest commit first.
struct Divergence {
  Commits bases;
  /// The commits that only the second side contains.
  Commits brought;
  /// Those that only the first side contains, down to the given floor at least.
  Commits own;
};

using IdsByTable = std::map<TableId, history::IdMerge>;

class CommitGraph {
 public:
  /// `root` outlives it.
  CommitGraph(const history::Store& store, const manifest::Root& root);

  /// It has a budget even if the call has none, because an undo holds its rows in memory.
  const history::Store& store() const { return store_; }
  const manifest::Root& root() const { return root_; }
  const history::AncestryIndex& index() const { return index_; }
  std::uint64_t hash_of(std::string_view id) const { return table::row_mark_hash(salt_, id); }

  /// The result lives as long as the graph.
  Result<const Commit*> at(Position position);
  Result<Divergence> diverge(const Commits& first, Position second,
                             Position floor = table::kNoLimit);
  /// Adds the ids that the commit wrote, for the tables that `ids` has. Returns false if cleanup
  /// has removed some of them.
  Result<bool> add_written(const Commit& commit, std::size_t tag, IdsByTable& ids) const;

 private:
  Status add_changed_names(const Commit& commit, std::size_t tag, history::IdMerge& ids) const;

  history::Store store_;
  const manifest::Root& root_;
  history::AncestryIndex index_;
  std::uint64_t salt_;
  std::map<Position, Commit> commits_;
  history::Charge memory_;
};

/// Commit::purpose.
std::uint64_t hash_of_purpose(std::string_view purpose);

}  // namespace braid::merge::undo
