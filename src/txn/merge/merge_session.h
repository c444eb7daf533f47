// SPDX-License-Identifier: Apache-2.0
// The stored state of a manual merge, revert or cherry-pick that is pending on a branch.
// Threads: any.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "txn/history/branches.h"
#include "txn/merge/conflicts.h"

namespace braid::merge {

/// What a revert or cherry-pick does with the commit that it names.
struct ReplayKind {
  /// Absent for a cherry-pick.
  std::optional<Undo::Kind> undo = {};
  /// The pseudonym of Undo::actor.
  std::string principal = {};

  /// "cherry-pick", "revert", "revert to", or "revert actor" and the pseudonym. It is stored.
  std::string text() const;
  friend bool operator==(const ReplayKind&, const ReplayKind&) = default;
};

struct MergeSession {
  /// Of a merge, the revision as the caller gave it. It is resolved again each time; a resolution
  /// stops applying if the values of its conflict change. Of a replay, a commit id, or empty.
  std::string source;
  bool delete_source = false;
  Resolutions resolutions = {};
  /// Absent for a merge.
  std::optional<ReplayKind> replay = {};
};

Result<std::optional<MergeSession>> find_session(const history::CommitView& target);
/// The operation that stores the source and these resolutions, in addition to earlier ones.
DomainRequest store_session(const history::CommitView& target, const MergeSession& session);
/// The operation that removes all of it.
DomainRequest remove_session(const history::CommitView& target, const MergeSession& session);

}  // namespace braid::merge
