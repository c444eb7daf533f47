// SPDX-License-Identifier: Apache-2.0
// Corrects the stored ends of leases, delays and deadlines that were set by a wrong clock
// (decision 0014). A correction is an ordinary write of the operation that finds it, so replay
// reads no clock. It never changes an epoch, so fencing does not depend on it.
// Threads: one.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "txn/commit/domain.h"
#include "txn/domain/ordered_set.h"

namespace braid::domain {

struct Timer {
  std::int64_t due_ms = 0;
  /// When it was set. 0: by the commit that last wrote its entry.
  std::int64_t set_ms = 0;
};

/// Whether an earlier commit may have used a clock that was ahead of this one.
bool is_clock_behind(const commit::DecideContext& context);

/// The timer that is stored in `entry`, restarted if it was set by a wrong clock; otherwise
/// nullopt. For a scope with a single timer. It reads the log if the timer is due.
Result<std::optional<Timer>> correct_timer(const commit::DecideContext& context,
                                           std::string_view scope, std::string_view entry,
                                           const Timer& timer);

/// The same for timers that are indexed by the time at which they are due. While the clock is
/// behind the commit time, one entry records how far the indexes have been checked.
class IndexedTimers {
 public:
  /// The first three arguments outlive the object. `key` names that entry.
  IndexedTimers(const commit::DecideContext& context, std::string_view scope, EntryBuffer& entries,
                std::string key)
      : context_(context), scope_(scope), entries_(entries), key_(std::move(key)) {}

  /// Call it first. Returns the time that the operation must use.
  Result<std::int64_t> begin();
  /// The next keys that may belong to timers from a fast clock. The keys of the indexes begin with
  /// the time as an ordered number. Every call must pass the same indexes.
  Result<std::vector<std::string>> next_suspects(std::span<OrderedSet* const> indexes,
                                                 std::size_t limit);
  bool has_more_suspects() const { return progress_ && progress_->index != kChecked; }
  /// As correct_timer(). The caller stores the result.
  Result<std::optional<Timer>> correct(std::string_view entry, const Timer& timer);
  /// Call it after the operation's other writes.
  void save();

 private:
  static constexpr std::uint64_t kChecked = 255;
  struct Progress {
    /// The commit time when the check began. A later one needs a new check.
    std::int64_t commit_ms = 0;
    /// The latest time that an operation has used since. An earlier one needs a new check.
    std::int64_t used_ms = 0;
    std::int64_t restart_ms = 0;
    std::uint64_t index = 0;
    /// The least key that has not been checked.
    std::string from = {};
  };

  Result<std::optional<Progress>> load() const;

  const commit::DecideContext& context_;
  std::string_view scope_;
  EntryBuffer& entries_;
  std::string key_;
  /// Set while the clock is behind.
  std::optional<Progress> progress_;
  bool has_advanced_ = false;
  /// Otherwise: the commit time of the last write under a clock that was behind, once it is read.
  std::optional<std::int64_t> behind_until_ms_;
};

}  // namespace braid::domain
