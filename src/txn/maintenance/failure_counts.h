// SPDX-License-Identifier: Apache-2.0
// The failures of background maintenance, which has no caller to report them to.
// Threads: any.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "base/env/mutex.h"
#include "braid/result.h"

namespace braid::maintenance {

/// kFlush includes compactions.
enum class Task : std::uint8_t { kFlush, kPacking, kCheckpoint };
inline constexpr std::array<std::string_view, 3> kTaskNames = {"flush", "packing", "checkpoint"};

class FailureCounts {
 public:
  struct Entry {
    std::uint64_t count = 0;
    std::string last_error;
  };
  using Entries = std::array<Entry, kTaskNames.size()>;

  /// Work that was cancelled, or that lost a race with a commit, has not failed.
  template <class T>
  void note(Task task, const Result<T>& outcome) BRAID_EXCLUDES(mutex_) {
    if (outcome || outcome.error().code() == ErrorCode::cancelled ||
        outcome.error().code() == ErrorCode::read_set_changed)
      return;
    const env::Lock lock(mutex_);
    Entry& entry = entries_.at(static_cast<std::size_t>(task));
    ++entry.count;
    entry.last_error = to_string(outcome.error());
  }

  Entries entries() const BRAID_EXCLUDES(mutex_) {
    const env::Lock lock(mutex_);
    return entries_;
  }

 private:
  mutable env::Mutex mutex_;
  Entries entries_ BRAID_GUARDED_BY(mutex_);
};

}  // namespace braid::maintenance
