// SPDX-License-Identifier: Apache-2.0
// Finds what the inputs of a branch's refreshes said last: in marks, or else in its loads
// (docs/refresh.md).
// Threads: any.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "txn/history/ancestry_index.h"
#include "txn/history/branches.h"
#include "txn/load/refresh_load.h"

namespace braid::merge {

/// Which ordinary loads of the target a version has considered.
struct LoadsSeen {
  /// All up to this commit.
  Position seen = {};
  /// Of those, the ones that a refresh from before format 15 has left for a later one.
  std::vector<Position> waiting = {};
};

/// The detail of a kRefreshed mark.
struct SourceVersion {
  /// The commits of the source branch that have what the inputs said, and what they had said
  /// before.
  manifest::CommitRef commit = {};
  history::Revision base = {};
  /// The earlier versions that it takes the place of.
  std::vector<Position> supersedes = {};
  /// Those of all earlier versions whose change it lacks, because their refresh was undone.
  std::vector<Position> lacks = {};
  LoadsSeen loads = {};
  /// Its base has taken in ordinary loads or previous files.
  bool adopts = false;

  std::string encode() const;
  static Result<SourceVersion> decode(std::string_view detail);
};

struct SourceVersions {
  /// Oldest first. There are several if the branch has merged refreshes that were made side by
  /// side.
  std::vector<SourceVersion> current = {};
  /// Those, and the versions whose refresh was undone. Ascending.
  std::vector<Position> to_supersede = {};
  /// The branch's oldest refresh, and its newest undo. 0 if it has none.
  Position first_refresh = {};
  Position last_undo = {};
};
Result<SourceVersions> source_versions(const history::Store& store,
                                       const history::CommitView& target);
/// The versions that each branch and tag needs for its next refresh, also after a revert.
Result<std::set<Position>> needed_source_versions(const history::AncestryIndex& index);
/// The one version that is still needed once the commits before the `horizons` of the branches
/// have expired. It is absent if a revert or a merge may need others.
Result<std::optional<Position>> settled_source_version(
    const history::AncestryIndex& index, const std::map<BranchIncarnation, Position>& horizons);

struct PickedRefreshes {
  /// For the commit of the cherry-pick.
  std::vector<table::Mark> marks = {};
  /// False if one of them follows a refresh that the target lacks.
  bool is_whole = true;
};
Result<PickedRefreshes> picked_refreshes(const history::Store& store,
                                         const history::CommitView& target, Position commit);

/// Adds the claims that the commits of `span` have stored.
Status read_claims(const history::AncestryIndex& index, const history::CommitSpan& span,
                   write::Claims& claims);
/// The marks that turn the claims `from` into `to`, at the commit `place`.
std::vector<table::Mark> claim_marks(const write::Claims& from, const write::Claims& to,
                                     table::CommitPlace place);

struct PastLoad {
  manifest::CommitRef commit;
  history::Revision parent;
  std::vector<manifest::TableCounts> tables;
  /// Absent if it has not recorded them.
  std::optional<write::LoadTrace> trace;
  std::string principal;
  std::int64_t time_ms = 0;
  /// Otherwise a merge has brought it.
  bool is_own = false;
  /// Only loads have written rows before it.
  bool follows_only_loads = false;
};

/// A change between two commits of the source branch.
struct VersionChange {
  history::Revision from;
  history::Revision to;
  /// It wins where the base has another change.
  bool prevails = false;
};

/// How the oldest current version becomes the base of the next refresh.
struct BasePlan {
  /// In this order.
  std::vector<VersionChange> changes = {};
  /// SourceVersion::lacks of the result.
  std::vector<Position> lacks = {};
  /// The target's ordinary loads that are new or waiting, and not undone, oldest first.
  std::vector<PastLoad> loads = {};
};
Result<BasePlan> plan_base(const history::Store& store, const history::CommitView& target,
                           const SourceVersions& versions);
/// What the source branch knows at that base, before the loads.
Result<write::SupplyState> state_of_base(const history::AncestryIndex& index,
                                         const SourceVersions& versions, const BasePlan& plan,
                                         bool with_claims);

}  // namespace braid::merge
