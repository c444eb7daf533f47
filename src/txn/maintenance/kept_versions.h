// SPDX-License-Identifier: Apache-2.0
// Decides which versions of each branch a cleanup keeps (docs/decisions/0050). All others expire.
// Threads: any.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "braid/graph_types.h"
#include "storage/manifest/root.h"
#include "txn/history/store.h"

namespace braid::maintenance {

class CleanupCache;

/// Consecutive commits of one branch. `first` is 0, or a commit from before the branch's own, if
/// the span has no start. `last` is table::kNoLimit if it has no end.
struct Span {
  Position first;
  Position last;
};

/// Commits that are kept for something else than the retention of their own branch.
struct Hold {
  CleanupHolder::Kind kind = CleanupHolder::Kind::kTag;
  /// Empty if the commit names it.
  std::string name;
  BranchIncarnation branch;
  Span span;
};

/// The oldest commit that the options keep in the history of each branch; 0 keeps all.
using Horizons = std::map<BranchIncarnation, Position>;

/// What is kept whether or not it is being read. The default keeps everything.
struct RetentionPlan {
  /// Of the root that it was made from. Branches that are created later keep everything.
  Position position;
  Horizons horizons;
  std::vector<Hold> holds;
  /// The merge references (storage/manifest/hidden_branch.h) that reach no kept commit.
  std::vector<manifest::Branch> unneeded_references;
  /// The options keep every later commit, also of a deleted branch that was merged.
  Position kept_after = table::kNoLimit;
  /// Null unless it expires().
  std::shared_ptr<CleanupCache> cache;
  /// If the cleanup completes an erasure, the data files of before that erasure.
  std::shared_ptr<const table::Layers> before_erasure = nullptr;

  bool expires() const { return !horizons.empty(); }
};

/// Keeps the last `count` commits of each branch, and the versions that were current after the
/// record `last_old`. Requires: at least one of the two.
Result<RetentionPlan> plan_retention(std::shared_ptr<CleanupCache> cache,
                                     const manifest::Root& root, std::optional<std::uint64_t> count,
                                     std::optional<Position> last_old);

/// For each branch, including deleted ones that others were forked from: readable spans, ascending,
/// with at least one commit between them. A span without a start begins at 0.
using KeptVersions = std::map<BranchIncarnation, std::vector<Span>>;

/// What the plan and the `held` roots need, and every version that was current at `since` or later.
/// Empty if the plan keeps everything.
Result<KeptVersions> kept_versions(const RetentionPlan& plan,
                                   const std::vector<std::shared_ptr<const manifest::Root>>& held,
                                   Position since);

/// The confirmed bulk writes. Each needs the history of all branches since it was prepared.
Result<std::vector<Hold>> confirmed_writes(const history::Store& store, const manifest::Root& root);

/// The versions of each branch that have expired in any table. The gaps ascend and do not overlap.
using ExpiredVersions = std::map<BranchIncarnation, std::vector<table::Gap>>;
ExpiredVersions expired_versions(const table::Layers& layers);
/// The parts of a span of the branch that have not expired.
std::vector<Span> readable_parts(const ExpiredVersions& expired, BranchIncarnation branch,
                                 Span span);
/// The gaps of any table that are new, or have grown.
std::vector<table::Gap> gaps_since(const table::Layers& before, const table::Layers& now);

}  // namespace braid::maintenance
