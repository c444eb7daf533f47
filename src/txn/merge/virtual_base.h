// SPDX-License-Identifier: Apache-2.0
// The base of a merge whose sides have several merge bases: the merge of those, which is computed
// by the same rules for schemas and rows, and never stored.
//
// It has one version for each of the commits, in which that commit wins the conflicts. So the
// versions differ where the commits conflict, and there no side can equal all of them. Constraints
// are not enforced. If the commits cannot be merged, they are the versions themselves: that can
// only add conflicts.
// Threads: one.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <vector>

#include "txn/merge/merge_input.h"

namespace braid::merge {

class VirtualBases {
 public:
  /// The references outlive this. `has_sums`: a side of the merge has the rule `sum`.
  VirtualBases(const history::Store& store, const manifest::Root& root, bool has_sums)
      : store_(store),
        root_(root),
        changes_(store, root),
        next_id_(root.catalogs->next_id()),
        has_sums_(has_sums) {}

  /// `commits`: merge bases, newest first; none stands for the empty graph. The versions live as
  /// long as this. `history_reclaimed` {commit} if one of these commits has expired.
  Result<BaseVersions> of(const std::vector<manifest::CommitRef>& commits);

 private:
  Result<const MergeInput*> commit_input(const history::Revision& commit);
  Result<const MergeInput*> merged_input(MergeInputs inputs, Side winner);
  /// `history_reclaimed` and `schema_conflict` if they cannot be merged.
  Result<BaseVersions> merge_all(const std::vector<manifest::CommitRef>& commits,
                                 const BaseVersions& inputs);

  const history::Store& store_;
  const manifest::Root& root_;
  SideChanges changes_;
  std::uint64_t next_id_;
  bool has_sums_;
  std::size_t merged_count_ = 0;
  std::map<Position, std::unique_ptr<MergeInput>> commits_;
  std::vector<std::unique_ptr<MergeInput>> merges_;
  std::map<std::vector<Position>, BaseVersions> known_;
};

}  // namespace braid::merge
