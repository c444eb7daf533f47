// SPDX-License-Identifier: Apache-2.0
// Finds the commit that last changed each property of a row (docs/user/versions/history.md).
// Layer: core. Threads: any.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "braid/graph.h"
#include "braid/history.h"
#include "braid/warning.h"

namespace braid {

/// A write that has set a value, or has found it in place.
struct Finder {
  /// Absent for a write without an actor, or if the name was erased.
  std::optional<std::string> actor;
  std::string purpose;
  /// Absent if the write changed nothing.
  std::optional<CommitId> commit;
};

struct PropertyBlame {
  /// Also "@from" and "@to" for an edge. In a schemaless graph, also "@type" for an edge, and
  /// "@label" for each label of a node.
  std::string property;
  Value value;
  /// The commit that set the value, on whichever branch it was made. If that is reverted, it is the
  /// first finder that is not. Its id is then zero if that write made no commit.
  CommitInfo commit;
  /// The merge that brought the value into the snapshot's branch.
  std::optional<CommitInfo> merge = std::nullopt;
  /// If false, earlier versions have expired, and `commit` may not have set this value.
  bool is_complete = true;
  /// One for each actor and purpose that is not reverted, oldest first.
  std::vector<Finder> finders = {};
};

/// One entry for each property that is not null. Needs the action `read`. `not_found` if the row
/// does not exist or is hidden; `bad_request` for an unknown type, and for a key of several rows.
Result<std::vector<PropertyBlame>> blame(const Snapshot& snapshot, const RowName& row);

}  // namespace braid
