// SPDX-License-Identifier: Apache-2.0
// Keeps the lease of a read-only handle at the oldest root that its callers hold. A handle without
// a running call or a snapshot holds no lease. Threads: any.
#pragma once

#include <memory>
#include <set>

#include "base/env/mutex.h"
#include "braid/graph.h"
#include "storage/directory/reader_leases.h"
#include "storage/manifest/root.h"

namespace braid::engine {

class LeasedRoots : public std::enable_shared_from_this<LeasedRoots> {
 public:
  using RootPointer = std::shared_ptr<const manifest::Root>;
  using Pin = std::shared_ptr<const void>;

  explicit LeasedRoots(backend::ReaderLeases& leases) : leases_(leases) {}

  /// Keeps the lease at or below `position`. It protects a root only if the log was refreshed after
  /// the pin was taken: a cleanup may have finished just before.
  Result<Pin> pin(Position position) BRAID_EXCLUDES(mutex_);
  /// The same root, which now also keeps `owner` alive.
  static RootPointer attach(const RootPointer& root, Pin owner);

 private:
  void unpin(Position position) BRAID_EXCLUDES(mutex_);

  backend::ReaderLeases& leases_;
  env::Mutex mutex_;
  std::multiset<Position> pinned_ BRAID_GUARDED_BY(mutex_);
};

/// Replays what the writer has done, so that the next read need not. It reads no rows, so it takes
/// no lease, and a cleanup that runs meanwhile keeps nothing for it.
Status catch_up(const Graph& graph);

}  // namespace braid::engine
