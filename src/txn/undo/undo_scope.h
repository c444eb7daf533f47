// SPDX-License-Identifier: Apache-2.0
// Decides which commits are omitted before and after an undo, and which others descend from them.
//
// An undo commit names the commits that it omits in kOmitted marks. It is *active* unless an active
// later one omits it. A recomputation skips the commits that active undos omit, and all undo
// commits. The *window* is the ancestry of the head down to the oldest commit that is skipped.
// Threads: one.
#pragma once

#include <array>
#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "braid/merge.h"
#include "txn/merge/side_footprints.h"
#include "txn/undo/undo_graph.h"

namespace braid::merge::undo {

/// An Undo whose names are resolved.
struct Request {
  Undo::Kind kind = Undo::Kind::kCommit;
  history::Revision commit = {};
  /// The pseudonym of Undo::actor, or Undo::purpose.
  std::string selector = {};
};

/// The history without the earlier omissions, and without this undo's too. An index into Stages.
enum Stage : std::size_t { kBefore, kAfter };
template <class T>
using Stages = std::array<T, 2>;

/// A commit of the window.
struct Step {
  const Commit* commit = nullptr;
  /// The request names it.
  bool is_selected = false;
  Stages<bool> is_omitted = {};
  /// It is or contains a selected commit.
  bool has_selected = false;
  /// It is or contains a skipped commit. Other commits keep their recorded rows.
  bool is_recomputed = false;
  /// The newest first-parent ancestor that is not recomputed, or is on another branch.
  Position fork = {};

  // Of a recomputed merge.
  Commits bases = {};
  Commits brought = {};
  /// It brings only skipped commits and merges, and is no join on another branch.
  Stages<bool> is_emptied = {};
  /// One of its sides has an omitted commit that the other lacks.
  Stages<bool> has_omitted_side = {};

  /// Whether it takes the rows of its first parent.
  bool is_skipped(Stage stage) const {
    return commit->is_merge() ? is_emptied[stage] : is_omitted[stage] || commit->is_undo();
  }
  /// Whether this undo omits or restores it.
  bool is_toggled() const {
    const Stages<bool>& flags = commit->is_merge() ? is_emptied : is_omitted;
    return flags[kBefore] != flags[kAfter];
  }
};

/// The steps by ascending position.
using Window = std::vector<std::pair<Position, Step>>;

/// A write that has found a row, or some of its values.
struct Found {
  /// The write itself, or a merge that brought it.
  table::CommitPlace at;
  table::CommitPlace origin;
  table::Finding finding;
  /// False if the write has found unknown rows of the table.
  bool is_certain = true;
  /// Set if the write is on main and `at` is not: the commit whose row it has seen.
  Position seen = {};
};

/// Whether an undo compares the rows that it brings back with this pattern of a write.
inline bool may_miss_rows(const table::PatternShape& shape, const table::CommitFootprint& write) {
  return shape.deletes() || (shape.is_merged() && !write.idle_after);
}

class Scope {
 public:
  /// `graph` outlives the result.
  static Result<Scope> of(CommitGraph& graph, const manifest::Branch& target,
                          const Request& request);

  /// For undos that exist: the stage kBefore ignores them, and no commit is selected. The window
  /// has the ancestors of all `heads`, down to `floor` at least.
  static Result<Scope> of_undos(CommitGraph& graph, const Commits& heads, const Commits& undos,
                                Position floor);

  Position head() const { return head_; }
  /// Oldest first. Empty if the branch contains no commit that the request names.
  const Window& window() const { return window_; }
  /// Null outside the window.
  const Step* find(Position position) const;
  BranchIncarnation branch() const { return branch_; }
  /// Whether the request names one commit that is no merge.
  bool names_one_commit() const { return named_ != nullptr && !named_->is_merge(); }

  /// Whether a write, which may be an idle one, is omitted.
  bool omits(Stage stage, table::CommitPlace write) const;
  /// The findings of a row in the window, oldest first. A scope of_undos() has none.
  Result<std::vector<Found>> findings(const RowKey& row) const;
  Result<bool> may_have_findings(TableId table) const;
  /// Whether it omits or restores a write that has findings.
  bool toggles_findings() const;

  /// The writes since the oldest selected one, with their patterns that may_miss_rows().
  const std::map<Position, RecordedWrite>& searchers() const { return searchers_; }

  /// Whether a commit would record nothing new.
  bool changes_nothing() const;
  /// The marks of the undo commit. `resource_limit` if they would not fit in its record.
  Result<std::vector<table::Mark>> marks() const;
  Result<BuiltOn> built_on() const;

 private:
  Scope(CommitGraph& graph, const manifest::Branch& target, Undo::Kind kind);

  Result<Commits> select(const Request& request);
  Result<Commits> select_by_purpose(const Commits& candidates, std::uint64_t purpose);
  Status read_idle_writes(const Request& request, const Commits& selected);
  Status read_window(const Commits& heads, Position floor, const Commits& selected,
                     const Commits& ignored = {});
  Status find_descendants();
  Status examine_merge(Step& step);
  void find_merges_of_main(const manifest::Branch& target);
  /// Adds a finding on main once more, at the place where it reached the branch.
  void add_arrival(Found found, std::vector<Found>& all) const;
  /// `known` has the answers for commits that the head lacks.
  Result<bool> contains_selected(Position start, std::map<Position, bool>& known) const;

  CommitGraph* graph_;
  BranchIncarnation branch_;
  Position head_;
  Undo::Kind kind_;
  const Commit* named_ = nullptr;
  std::optional<history::Reach> reach_;
  Window window_;
  /// What the undos omit that are active in each stage.
  Stages<history::Omissions> omitted_;
  struct IdleWrite {
    BranchIncarnation branch;
    bool is_selected = false;
  };
  /// Those that have findings or delete, from the oldest selected write on.
  std::map<Position, IdleWrite> idle_writes_;
  std::map<Position, RecordedWrite> searchers_;
  /// The merges whose purpose the request names.
  std::set<Position> named_merges_;
  /// For a branch other than main: when its lineage left main, the commits of main in the window,
  /// and the merges that brought them, by the newest one that each brought.
  Position left_main_ = table::kNoLimit;
  Commits main_commits_;
  std::map<Position, table::CommitPlace> merges_of_main_;
  /// For each table that may have findings, those for any row.
  mutable std::map<TableId, std::optional<std::vector<table::Mark>>> findings_;
  history::Charge memory_;
};

}  // namespace braid::merge::undo
