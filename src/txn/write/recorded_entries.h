// SPDX-License-Identifier: Apache-2.0
// A write that changes nothing logs its footprint, and so waits for a sync. That is spared if its
// branch, actor and purpose have recorded the same entries since the last fork, merge or revert.
// Layer: write. Threads: any.
#pragma once

#include <unordered_set>

#include "base/env/mutex.h"
#include "storage/manifest/root.h"
#include "txn/commit/prepared_change.h"

namespace braid::write {

/// The entries that one writer has logged. Forgetting one only costs a record.
class RecordedEntries {
 public:
  /// The entries of a change that is about to be committed.
  struct Pending {
    std::uint64_t scope = 0;
    std::uint64_t epoch = 0;
    std::vector<table::EntryDigest> entries = {};
  };

  /// Removes the footprint of a change that writes no row, if it tells nothing new. Otherwise such
  /// a change gets a mark by which another process knows a repetition.
  Result<Pending> filter(commit::PreparedChange& change, const manifest::Root& root) const;
  void add(const Pending& committed, const commit::Outcome& outcome);
  void forget_all();

 private:
  mutable env::Mutex mutex_;
  std::uint64_t epoch_ BRAID_GUARDED_BY(mutex_) = 0;
  std::unordered_set<std::uint64_t> known_ BRAID_GUARDED_BY(mutex_);
};

}  // namespace braid::write
