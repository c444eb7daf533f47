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
#include <vector>

#include "braid/merge.h"
#include "txn/merge/undo_graph.h"

namespace braid::merge::undo {

/// An Undo whose names are resolved.
struct Request {
  Undo::Kind kind = Undo::Kind::kCommit;
  history::Revision commit = {};
  /// The pseudonym of Undo::actor.
  std::string principal = {};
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
  /// It brings only skipped commits and merges.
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
  const std::map<Position, Step>& window() const { return window_; }
  /// Null outside the window.
  const Step* find(Position position) const;
  /// Whether a commit would record nothing new.
  bool changes_nothing() const;
  /// The marks of the undo commit. `resource_limit` if they would not fit in its record.
  Result<std::vector<table::Mark>> marks() const;
  Result<BuiltOn> built_on() const;

 private:
  Scope(CommitGraph& graph, const manifest::Branch& target, Undo::Kind kind);

  Result<Commits> select(const Request& request);
  Status read_window(const Commits& heads, Position floor, const Commits& selected,
                     const Commits& ignored = {});
  Status find_descendants();
  Status examine_merge(Step& step);
  /// `known` has the answers for commits that the head lacks.
  Result<bool> contains_selected(Position start, std::map<Position, bool>& known) const;

  CommitGraph* graph_;
  BranchIncarnation branch_;
  Position head_;
  Undo::Kind kind_;
  std::map<Position, Step> window_;
  history::Charge memory_;
};

}  // namespace braid::merge::undo
