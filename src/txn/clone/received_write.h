// SPDX-License-Identifier: Apache-2.0
// Plans the commit of a write that a stream has brought: the download of a clone, or the replay of
// a clone's write in its origin. Both enter through the gateway, by commit_revision().
// Layer: clone. Threads: as commit_revision().
#pragma once

#include <cstddef>
#include <memory>
#include <optional>

#include "txn/clone/messages.h"
#include "txn/clone/received_rows.h"
#include "txn/merge/revision_commit.h"

namespace braid::clones {

struct PlannedDownload {
  merge::PlannedCommit commit;
  /// It has the totals after the commit.
  std::shared_ptr<const ReceivedRows> rows;
};

/// Plans the one write of the stream as the commit `id`. Any other write to the branch meanwhile
/// is a conflict. Errors: damaged_stream().
Result<PlannedDownload> plan_download(const write::Writer& writer, const history::Store& store,
                                      const history::CommitView& target,
                                      const std::shared_ptr<const Stream>& stream,
                                      const CommitId& id, const ProgressFunction& progress);

/// Whether the graph has this commit of a clone. `idempotency_conflict` if another has its id.
Result<bool> has_replayed(const history::Store& store, const manifest::Root& root,
                          const WriteHead& head);

struct Replay {
  std::shared_ptr<const Stream> stream;
  const Stream::Write* write = nullptr;
  /// The head that the branch must have, and the graph's last erasure.
  std::optional<CommitId> parent;
  Position erased_at;
};
/// Commits the write to `options.branch`. The actor of the options' caller, if it has one, replaces
/// the write's own. Errors: damaged_stream(); `constraint_violation`; `busy` if the branch or the
/// last erasure is another; those of commit_revision().
Status replay_write(const write::Writer& writer, merge::RevisionLock& lock, const Replay& replay,
                    const WriteHead& head, WriteOptions options);

}  // namespace braid::clones
