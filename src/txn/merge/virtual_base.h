// SPDX-License-Identifier: Apache-2.0
// The base of a merge whose sides have several merge bases: the merge of those, which is computed
// by the same rules for schemas and rows, and never stored.
//
// It has one version for each of the commits, in which that commit wins the conflicts. So the
// versions differ where the commits conflict, and there no side can equal all of them. Constraints
// are not enforced. If the commits cannot be merged, they are the versions themselves: that can
// only add conflicts.
//
// If a commit has merged exactly these bases without a conflict, its rows are used. Two branches
// that merge each other usually have such a commit. Otherwise the bases of the bases are needed, as
// far back as the branches have crossed. Threads: one.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "txn/merge/joined_inputs.h"
#include "txn/merge/merge_input.h"

namespace braid::merge {

class VirtualBases {
 public:
  /// The index outlives this. `has_sums`: a side of the merge has the rule `sum`.
  VirtualBases(history::AncestryIndex& index, SideChanges& changes, bool has_sums)
      : index_(index),
        changes_(changes),
        next_id_(index.root().catalogs->next_id()),
        has_sums_(has_sums) {}

  /// Opens the merge bases and those that they need. `commits` are the newest first; none stands
  /// for the empty graph. Returns them as inputs, which live as long as this. Call it once, first.
  /// `history_reclaimed` {commit} if one of these commits has expired.
  Result<BaseVersions> open(const std::vector<manifest::CommitRef>& commits);
  /// Their merge, with the ids of `joined`.
  Result<BaseVersions> merge(JoinedInputs& joined);

  /// The state of a row's computation, which all merged inputs share.
  struct Evaluation {
    std::size_t depth = 0;
    /// The inputs that were too deep to compute now.
    std::vector<std::pair<const MergeInput*, TableId>> postponed;
  };

 private:
  /// The positions of some bases, newest first. Bases of bases have a lower key.
  using Key = std::vector<Position>;
  struct BaseSet {
    std::vector<manifest::CommitRef> commits;
    /// A commit that has merged them, or 0.
    Position merged_by = {};
    /// For each commit but the first, its bases with those before it.
    std::vector<Key> ancestors = {};
    /// Absent if one of the commits has expired.
    std::optional<BaseVersions> versions = {};
  };

  Result<const MergeInput*> commit_input(const history::Revision& commit);
  Key add_set(std::vector<manifest::CommitRef> commits);
  Result<Position> find_merge_of(const BaseSet& set);
  Status open_set(BaseSet& set);
  Result<const MergeInput*> renamed_input(Position commit, JoinedInputs& joined);
  Result<const MergeInput*> merged_input(MergeInputs inputs, Side winner);
  /// `history_reclaimed` and `schema_conflict` if they cannot be merged.
  Result<BaseVersions> merge_all(const BaseSet& set, const BaseVersions& inputs);
  Result<BaseVersions> versions_of(const BaseSet& set, JoinedInputs& joined);

  history::AncestryIndex& index_;
  SideChanges& changes_;
  std::uint64_t next_id_;
  bool has_sums_;
  std::map<Key, BaseSet> sets_;
  std::map<Position, std::unique_ptr<MergeInput>> commits_;
  std::map<Position, const MergeInput*> renamed_;
  std::vector<std::unique_ptr<MergeInput>> merges_;
  Evaluation evaluation_;
};

}  // namespace braid::merge
