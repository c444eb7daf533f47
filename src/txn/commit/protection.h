// SPDX-License-Identifier: Apache-2.0
// The protection of a branch: a domain entry that makes the sequencer refuse commits
// (docs/formats/review.md).
//
// Invariants
//   C28 A commit on a protected branch is a merge whose record has the operation `review.merge`.
// Threads: pure functions.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "storage/manifest/branch_map.h"
#include "txn/commit/hold.h"

namespace braid::commit {

inline constexpr std::string_view kReviewDomain = "review";
inline constexpr std::string_view kProtectionScope = "protections";

/// What the domain `review` knows of the commit that it is a part of.
struct CommitFacts {
  const std::string& principal;
  CommitId commit;
  /// 0 without a graph commit.
  BranchIncarnation branch;
  const std::optional<MergeSource>& merge;
  const manifest::BranchMap& branches;
  std::optional<Hold> hold;
};

std::string protection_key(BranchIncarnation branch);
/// `precondition_failed` {reason, branch, remedy} if the branch is protected.
Status check_unprotected(const state::StateView& view, Position position,
                         const manifest::Branch& branch, bool is_deletion = false);

}  // namespace braid::commit
