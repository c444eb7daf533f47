// SPDX-License-Identifier: Apache-2.0
// The stored state of a manual merge that is pending on a branch.
// Threads: any.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "txn/history/branches.h"
#include "txn/merge/conflicts.h"

namespace braid::merge {

struct MergeSession {
  /// The revision as the caller gave it. It is resolved again each time; a resolution stops
  /// applying if the values of its conflict change.
  std::string source;
  bool delete_source = false;
  Resolutions resolutions = {};
};

Result<std::optional<MergeSession>> find_session(const history::CommitView& target);
/// The operation that stores the source and these resolutions, in addition to earlier ones.
DomainRequest store_session(const history::CommitView& target, const MergeSession& session);
/// The operation that removes all of it.
DomainRequest remove_session(const history::CommitView& target, const MergeSession& session);

}  // namespace braid::merge
