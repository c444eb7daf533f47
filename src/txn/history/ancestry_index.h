// SPDX-License-Identifier: Apache-2.0
// Answers which commits a commit contains, without reading the log (docs/formats/marks.md).
//
// The commits of one branch form a chain, so a commit contains a prefix of each branch. Its lineage
// gives the prefixes of the branches that it was forked from. Each merge notes those that it
// brings: "from position 90, main contains draft up to 71". A branch without such an entry asks its
// parent at the fork, and then main at the newest commit of main that it contains. That last step
// spares a branch that merges main a copy of main's entries.
//
// Merges of earlier releases have no entries until a cleanup adds them (earlier_marks.h).
// Threads: one.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "storage/manifest/root.h"
#include "storage/table/marks.h"
#include "txn/history/store.h"

namespace braid::history {

using table::CommitPlace;

/// A commit, then the commit from which its branch was forked, and so on. Empty for no commit.
using Lineage = std::vector<CommitPlace>;
/// Of the branch's head.
Lineage lineage_of(const manifest::Branch& branch);

/// The commits of one branch after `after`, up to `up_to`.
struct CommitSpan {
  BranchIncarnation branch;
  Position after;
  Position up_to;
};

/// A kMerged mark.
struct MergeFacts {
  CommitPlace merge = {};
  CommitPlace source = {};
  /// 0 if there is none.
  Position first_parent = {};
  /// Each row is the plain merge of its three versions: there was no conflict, repair or join.
  bool is_clean = false;
  /// Every deletion that it brought has a kDeleted mark.
  bool lists_deletions = false;

  table::Mark mark() const;
  static MergeFacts of(const table::Mark& mark);
};

class AncestryIndex {
 public:
  /// Both outlive it.
  AncestryIndex(const Store& store, const manifest::Root& root)
      : AncestryIndex(store, root, root.view()) {}
  /// `view` may have later records than the root.
  AncestryIndex(const Store& store, const manifest::Root& root, state::StateView view)
      : store_(store), root_(root), view_(std::move(view)), last_(root.position) {}

  const Store& store() const { return store_; }
  const manifest::Root& root() const { return root_; }

  /// Every merge after this position has its entries. table::kNoLimit if the index is empty.
  Result<Position> covered_after() const;
  /// The mark that begins the index, unless it has begun.
  Result<std::vector<table::Mark>> first_marks() const;
  /// Adds marks for this object only. Requires: each has its place.
  void add(const std::vector<table::Mark>& marks);
  /// Whether the index has all merges that only one of the two contains.
  Result<bool> covers(const Lineage& one, const Lineage& other) const;

  /// The newest commit of `branch` that `head` contains, or 0.
  Result<Position> newest(const Lineage& head, BranchIncarnation branch) const;
  Result<bool> contains(const Lineage& head, CommitPlace commit) const;

  /// The commits that `source` contains and `target` does not. It costs a look-up for each branch
  /// that has such a commit.
  Result<std::vector<CommitSpan>> own_commits(const Lineage& source, const Lineage& target) const;
  /// Common ancestors, among which are all merge bases.
  Result<std::vector<CommitPlace>> common_commits(const Lineage& one, const Lineage& other) const;
  /// The kBrought marks of a merge of `source` into `target`.
  Result<std::vector<table::Mark>> brought_by(const Lineage& source, const Lineage& target) const;

  /// Nullopt if the commit is no merge.
  Result<std::optional<MergeFacts>> merge_at(CommitPlace commit) const;
  /// Newest first.
  Result<std::vector<MergeFacts>> merges_in(const CommitSpan& span) const;

  /// The marks for one row, or for the whole commit, that the commits of a span have. Newest first.
  /// It stops after those of `commits_max` commits.
  Result<std::vector<table::Mark>> marks(table::MarkKind kind, TableId table, std::uint64_t row,
                                         const CommitSpan& span,
                                         std::size_t commits_max = SIZE_MAX) const;
  /// Visits the marks whose keys begin with `prefix`.
  Status scan(const std::string& prefix, const std::function<void(table::Mark&&)>& visit) const;
  /// Whether any commit of the branch has a mark of this kind in the table.
  Result<bool> has_marks(table::MarkKind kind, TableId table, BranchIncarnation branch) const;

 private:
  using Tops = std::map<BranchIncarnation, Position>;

  /// newest() without asking main.
  Result<Position> newest_in_lineage(const Lineage& head, BranchIncarnation branch) const;
  /// The newest first-parent ancestor of `source` that `target` contains, or 0.
  Result<Position> shared_parent(const Lineage& source, const Lineage& target) const;
  /// The newest commit in `source` of each branch in which it may differ from `target`.
  Result<Tops> tops_of(const Lineage& source, const Lineage& target, bool asks_main) const;
  Status add_brought(const CommitSpan& span, Tops& tops) const;

  const Store& store_;
  const manifest::Root& root_;
  state::StateView view_;
  /// The position of the last call of add().
  Position last_;
  std::shared_ptr<const state::Overlay> overlay_;
  mutable std::optional<Position> covered_after_;
};

}  // namespace braid::history
