// SPDX-License-Identifier: Apache-2.0
// The commits that an undo examines: their parents, what they omit, and the rows that they wrote.
// Ancestry comes from the records, so the merges of every release are treated alike.
// Threads: one.
#pragma once

#include <array>
#include <cstddef>
#include <map>
#include <set>
#include <string>
#include <tuple>
#include <unordered_map>
#include <utility>
#include <vector>

#include "txn/history/diff_candidates.h"
#include "txn/history/outlines.h"
#include "txn/history/reach.h"

namespace braid::merge::undo {

/// Named declarations are recomputed as the rows of this table. Their ids are their names.
inline constexpr TableId kDeclarations{};

struct RowKey {
  TableId table;
  std::string id;
  friend auto operator<=>(const RowKey&, const RowKey&) = default;
  /// These two compare it with an entry of history::ListedRows, without a copy of the id.
  using Listed = std::pair<TableId, std::string>;
  friend bool operator<(const RowKey& key, const Listed& row) {
    return std::tie(key.table, key.id) < std::tie(row.first, row.second);
  }
  friend bool operator<(const Listed& row, const RowKey& key) {
    return std::tie(row.first, row.second) < std::tie(key.table, key.id);
  }
};

/// Position 0 stands for the empty graph before the first commit.
using Commits = std::vector<Position>;

using Commit = history::CommitOutline;

/// How two sides of a merge relate. Each list has the newest commit first.
struct Divergence {
  Commits bases;
  /// The commits that only the second side contains.
  Commits brought;
  /// Those that only the first side contains, down to the given floor at least.
  Commits own;
};

/// A stored row that a commit has united with another, as mergeNodes does.
struct Absorption {
  RowKey survivor;
  RowKey absorbed;
  /// The survivor is a new edge that only continues one with other ends.
  bool is_move = false;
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
  /// Adds the ids that the commit wrote, for the tables that `ids` has. A survivor counts as
  /// written. Returns false if cleanup has removed some of them.
  Result<bool> add_written(const Commit& commit, std::size_t tag, IdsByTable& ids) const;
  /// The result lives as long as the graph. It is empty if the commit has expired.
  Result<const std::vector<Absorption>*> absorptions(const Commit& commit) const;

 private:
  /// As add_written(), but without the survivors that have not changed.
  Result<bool> add_changed(const Commit& commit, std::size_t tag, IdsByTable& ids) const;
  Status add_changed_names(const Commit& commit, std::size_t tag, history::IdMerge& ids) const;

  history::Store store_;
  const manifest::Root& root_;
  history::AncestryIndex index_;
  history::Outlines outlines_;
  std::uint64_t salt_;
  /// Each entry has a run of positions, so that a long history needs few of them.
  static constexpr std::size_t kRunPositions = 16;
  std::unordered_map<std::uint64_t, std::array<history::OutlinePointer, kRunPositions>> commits_;
  mutable std::map<Position, std::vector<Absorption>> absorptions_;
  mutable std::map<TableId, bool> has_successors_;
  mutable history::Charge memory_;
};

}  // namespace braid::merge::undo
