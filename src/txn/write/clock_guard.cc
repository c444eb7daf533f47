// SPDX-License-Identifier: Apache-2.0
#include "txn/write/clock_guard.h"

#include <cstdlib>

#include "txn/commit/record_time.h"
#include "txn/write/retention_pause.h"

namespace braid::write {
namespace {

/// Retention follows a smaller step of the clock.
constexpr std::int64_t kTrustedStepMs = 60'000;

}  // namespace

ClockGuard::ClockGuard(const log::CommitLog& log, const env::Clock& clock)
    : log_(log), clock_(clock) {
  const std::int64_t wall_ms = log_.wall_ms();
  if (log::check_clock(wall_ms, log_.tail())) offset_ms_ = wall_ms - steady_ms();
}

Status ClockGuard::check() const {
  log::LogTail tail = log_.tail();
  const std::int64_t wall_ms = log_.wall_ms();
  const std::int64_t offset_ms = offset_ms_.load(std::memory_order_relaxed);
  Status near = log::check_clock(wall_ms, tail);
  if (near && offset_ms == kNoOffset) offset_ms_ = wall_ms - steady_ms();
  if (near || wall_ms > tail.time_ms) return near;
  // The log's time is ahead. The clock is right if it has kept pace with the monotonic clock, or
  // agrees with the clock of the last write.
  if (offset_ms != kNoOffset &&
      std::abs(wall_ms - steady_ms() - offset_ms) <= log::kClockBehindMsMax)
    return Unit{};
  BRAID_ASSIGN(tail.time_ms, commit::last_writer_clock_ms(log_));
  BRAID_TRY(log::check_clock(wall_ms, tail));
  offset_ms_ = wall_ms - steady_ms();
  return Unit{};
}

Result<std::int64_t> ClockGuard::retention_time_ms(std::int64_t age_ms) const {
  const std::int64_t now_ms = log_.now_ms();
  std::int64_t trusted_ms = now_ms;
  if (const std::int64_t offset_ms = offset_ms_.load(); offset_ms != kNoOffset) {
    const std::int64_t measured_ms = steady_ms() + offset_ms;
    if (now_ms - measured_ms > kTrustedStepMs) trusted_ms = measured_ms;
  }
  BRAID_ASSIGN(const Position settled,
               commit::position_at(log_, log_.tail().last, trusted_ms - kSettledAgeMs));
  if (settled < log_.first()) return trusted_ms;
  BRAID_ASSIGN(const log::Record record, log::read_one(log_, settled));
  BRAID_ASSIGN(const std::int64_t settled_ms, commit::written_ms(record, now_ms));
  return time_before_pause_ms(trusted_ms, settled_ms, age_ms);
}

}  // namespace braid::write
