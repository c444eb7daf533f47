// SPDX-License-Identifier: Apache-2.0
// Serializes the merges and schema changes of a graph, because one can move the merge base of
// another. A large merge releases the lock while it works, and validates its plan afterwards.
// Threads: one.
#pragma once

#include <optional>

#include "base/env/mutex.h"

namespace braid::merge {

class RevisionLock {
 public:
  explicit RevisionLock(env::Mutex& mutex) : mutex_(mutex), lock_(std::in_place, mutex) {}

  /// Does nothing after keep().
  void release() {
    if (!is_kept_) lock_.reset();
  }
  /// Returns whether the lock had been released.
  bool reacquire() {
    if (lock_) return false;
    lock_.emplace(mutex_);
    return true;
  }
  /// Holds the lock from now on.
  void keep() {
    reacquire();
    is_kept_ = true;
  }

 private:
  env::Mutex& mutex_;
  std::optional<env::Lock> lock_;
  bool is_kept_ = false;
};

}  // namespace braid::merge
