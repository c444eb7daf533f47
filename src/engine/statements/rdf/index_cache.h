// SPDX-License-Identifier: Apache-2.0
// The RDF indexes of the snapshots that were queried last.
// Threads: any.
#pragma once

#include <list>
#include <memory>
#include <utility>

#include "base/env/mutex.h"
#include "braid/ids.h"

namespace braid::rdf {
class QuadIndex;
}  // namespace braid::rdf

namespace braid::engine {

class SnapshotCore;

class RdfIndexCache {
 public:
  using Index = std::shared_ptr<const rdf::QuadIndex>;
  /// Null if there is none.
  Index find(const SnapshotCore& snapshot) BRAID_EXCLUDES(mutex_);
  void add(const SnapshotCore& snapshot, Index built) BRAID_EXCLUDES(mutex_);

 private:
  /// Snapshots with equal keys have the same quads.
  struct Key {
    BranchIncarnation branch;
    Position head;
    /// Held so that its address is not reused.
    std::shared_ptr<const void> row_filter;
    Position erased_at;
    friend bool operator==(const Key&, const Key&) = default;
  };
  static Key key_for(const SnapshotCore& snapshot);

  env::Mutex mutex_;
  /// The most recently used first.
  std::list<std::pair<Key, Index>> entries_ BRAID_GUARDED_BY(mutex_);
};

}  // namespace braid::engine
