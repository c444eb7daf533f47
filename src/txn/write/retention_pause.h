// SPDX-License-Identifier: Apache-2.0
// A long pause in a history of writes or backups may be a jump of the clock (decision 0014).
// Threads: pure functions.
#pragma once

#include <cstdint>

namespace braid::write {

/// Younger writes do not confirm the clock, because they may have used it.
inline constexpr std::int64_t kSettledAgeMs = 86'400'000;

/// The time that retention counts `age_ms` back from. `settled_ms` is the time of the last write
/// that is at least kSettledAgeMs old. A regular cleanup has expired everything before the pause
/// is long enough to matter.
constexpr std::int64_t time_before_pause_ms(std::int64_t now_ms, std::int64_t settled_ms,
                                            std::int64_t age_ms) {
  constexpr std::int64_t kTrustedPauseMs = 90 * kSettledAgeMs;
  return age_ms > 0 && now_ms - settled_ms - kTrustedPauseMs > age_ms ? settled_ms : now_ms;
}

}  // namespace braid::write
