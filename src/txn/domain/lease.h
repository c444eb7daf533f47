// SPDX-License-Identifier: Apache-2.0
// Leases and retry delays, shared by every domain that hands out work. Times are those of the
// sequencer (DecideContext::time_ms), so a lease is judged when its holder commits.
// Threads: values.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string_view>

#include "base/env/random.h"

namespace braid::domain {

struct Lease {
  /// The fencing token. It only grows, and no two grants have the same one.
  std::uint64_t epoch = 0;
  /// The lease is valid before this time, but not at it. 0 if it is not held.
  std::int64_t until_ms = 0;

  bool is_live(std::int64_t now_ms) const { return now_ms < until_ms; }
  bool is_expired(std::int64_t now_ms) const { return until_ms != 0 && !is_live(now_ms); }

  /// Requires, like renew(): the domain has checked the duration against a limit.
  void grant(std::int64_t now_ms, std::uint64_t duration_ms) {
    ++epoch;
    until_ms = now_ms + static_cast<std::int64_t>(duration_ms);
  }
  /// Never shortens the lease.
  void renew(std::int64_t now_ms, std::uint64_t duration_ms) {
    until_ms = std::max(until_ms, now_ms + static_cast<std::int64_t>(duration_ms));
  }
  /// Ends the lease at its holder's request.
  void release() { until_ms = 0; }
  /// Ends the lease and invalidates its epoch.
  void revoke() {
    ++epoch;
    until_ms = 0;
  }

  /// An error message if the holder of `held_epoch` may no longer act.
  std::optional<std::string_view> refusal(std::uint64_t held_epoch, std::int64_t now_ms) const {
    if (held_epoch != epoch) return "this is not the current epoch of the lease";
    if (until_ms == 0) return "the lease has already ended";
    if (!is_live(now_ms)) return "the lease has expired";
    return std::nullopt;
  }
};

/// Bounded exponential backoff with full jitter.
struct Backoff {
  std::uint64_t base_ms = 0;
  /// Less than 2^62.
  std::uint64_t cap_ms = 0;

  /// min(cap, base * 2^min(attempt - 1, 31)), where the first attempt is 1.
  std::uint64_t ceiling_ms(std::uint64_t attempt) const {
    const std::uint64_t shift = std::clamp<std::uint64_t>(attempt, 1, 32) - 1;
    return base_ms > (cap_ms >> shift) ? cap_ms : base_ms << shift;
  }
  /// The delay after a failed attempt: uniform from 0 to ceiling_ms().
  std::int64_t delay_ms(std::uint64_t attempt, env::Random& random) const {
    return static_cast<std::int64_t>(random.u64() % (ceiling_ms(attempt) + 1));
  }
};

}  // namespace braid::domain
