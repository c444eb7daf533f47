// SPDX-License-Identifier: Apache-2.0
// Decides how far a writer trusts the wall clock (decision 0014).
// Threads: any.
#pragma once

#include <atomic>
#include <cstdint>

#include "base/env/clock.h"
#include "storage/log/log.h"

namespace braid::write {

class ClockGuard {
 public:
  /// Both arguments outlive the guard.
  ClockGuard(const log::CommitLog& log, const env::Clock& clock);

  /// `unavailable` {clock, last} if the clock is far from the time of the last write.
  Status check() const;
  /// The time that retention counts `age_ms` back from. It is earlier than the present if the clock
  /// may have jumped ahead.
  Result<std::int64_t> retention_time_ms(std::int64_t age_ms) const;

 private:
  static constexpr std::int64_t kNoOffset = INT64_MIN;

  std::int64_t steady_ms() const { return clock_.steady_ns() / 1'000'000; }

  const log::CommitLog& log_;
  const env::Clock& clock_;
  /// The wall clock minus the monotonic clock, when the wall clock first passed the check.
  mutable std::atomic<std::int64_t> offset_ms_{kNoOffset};
};

}  // namespace braid::write
