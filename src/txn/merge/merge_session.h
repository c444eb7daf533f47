// SPDX-License-Identifier: Apache-2.0
// The stored state of a manual merge, revert, cherry-pick or refresh that is pending on a branch.
// Threads: any.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "txn/history/branches.h"
#include "txn/merge/conflicts.h"
#include "txn/write/gateway.h"

namespace braid::merge {

/// What a revert or cherry-pick does with the commit that it names.
struct ReplayKind {
  /// Absent for a cherry-pick.
  std::optional<Undo::Kind> undo = {};
  /// The pseudonym of Undo::actor, or Undo::purpose.
  std::string principal = {};
  /// Set for a refresh: the names of its sources.
  std::optional<std::string> refreshed = {};

  /// "cherry-pick", "revert", "revert to", or "revert actor", "revert purpose" or "refresh" with
  /// its text. It is stored.
  std::string text() const;
  friend bool operator==(const ReplayKind&, const ReplayKind&) = default;
};

struct MergeSession {
  /// Of a merge, the revision as the caller gave it. It is resolved again each time; a resolution
  /// stops applying if the values of its conflict change. Of a replay, a commit id, or empty.
  /// Of a refresh, the ids of its base and its version, with a space between them.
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
/// Commits one of those two by itself.
Status write_session(const write::Gateway& gateway, const history::CommitView& target,
                     const DomainRequest& operation, const WriteOptions& options);
/// `already_exists` {branch, source}.
Error other_is_pending(const MergeSession& pending, const WriteOptions& options);

}  // namespace braid::merge
