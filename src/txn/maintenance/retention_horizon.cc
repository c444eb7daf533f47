// SPDX-License-Identifier: Apache-2.0
// Turns the retention options of a cleanup into the oldest commit that a branch keeps.
#include <optional>

#include "txn/history/history.h"
#include "txn/maintenance/maintenance.h"

namespace braid::maintenance {

Result<Position> Maintenance::horizon_of(const manifest::Branch& branch,
                                         const CleanupOptions& options) const {
  if (!options.keep_commits && !options.older_than_ms) return Position{};
  Position last_old{UINT64_MAX};
  if (options.older_than_ms) {
    BRAID_ASSIGN(last_old, parts_.writer.last_older_than(*options.older_than_ms));
  }
  const auto is_kept = [&](std::uint64_t count, Position position) {
    return count <= options.keep_commits.value_or(0) || position > last_old;
  };
  // The last commit that must stay readable; what was before it may go.
  Position horizon;
  std::optional<manifest::CommitRef> at = branch.head;
  for (std::uint64_t count = 1; at; ++count) {
    BRAID_ASSIGN(const manifest::CommitMeta commit, history::meta_at(parts_.log, at->position));
    horizon = at->position;
    // Older than everything that is kept, this one shows how the graph was then.
    if (!is_kept(count, at->position)) break;
    // The last that is asked for: what was before it is needed for nothing.
    if (!options.older_than_ms && count == options.keep_commits) break;
    if (commit.parents.empty()) return Position{};
    at = commit.parents.front();
  }
  return horizon;
}

}  // namespace braid::maintenance
