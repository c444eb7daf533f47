// SPDX-License-Identifier: Apache-2.0
// The memory, time and cancellation limits of one running statement.
// Layer: datum. Threads: one.
#pragma once

#include <cstdint>
#include <optional>
#include <utility>

#include "braid/query_types.h"
#include "braid/result.h"
#include "env/clock.h"

namespace braid::datum {

/// Limits of one string, list or map, with everything in it.
inline constexpr std::uint64_t kDatumBytesMax = std::uint64_t{1} << 30U;
inline constexpr std::uint32_t kDatumDepthMax = 256;

class Budget {
 public:
  struct Limits {
    std::uint64_t memory_bytes = std::uint64_t{4} << 30U;
    /// 0: no limit.
    std::uint64_t time_ms = 0;
    std::optional<Cancellation> cancellation = {};
    /// Those of the handle's Caller.
    std::optional<Cancellation> caller_cancellation = {};
    std::shared_ptr<MemoryPool> pool = {};
  };
  Budget(const env::Clock& clock, Limits limits);
  Budget(const Budget&) = delete;
  Budget& operator=(const Budget&) = delete;

  const env::Clock& time_source() const { return clock_; }

  /// Counts the bytes even if that exceeds the limit (`resource_limit`).
  Status hold(std::uint64_t bytes) {
    held_bytes_ += bytes;
    return held_bytes_ <= limits_.memory_bytes ? Status(Unit{}) : exhausted(held_bytes_);
  }
  void release(std::uint64_t bytes) { held_bytes_ -= bytes; }
  /// Whether one value of `count` elements may be built. Call it before a large allocation.
  Status admit(std::uint64_t count, std::uint64_t element_bytes = 1) const;
  /// `cancelled` or `deadline_exceeded` if the statement must end.
  Status poll() const;
  /// poll() for inner loops: looks at the clock only after some thousand steps.
  Status step(std::uint64_t steps = 1) {
    steps_ += steps;
    if (steps_ < kStepsBetweenPolls) return Unit{};
    steps_ = 0;
    return poll();
  }

 private:
  static constexpr std::uint64_t kStepsBetweenPolls = 4096;
  Error exhausted(std::uint64_t bytes) const;

  const env::Clock& clock_;
  const Limits limits_;
  const std::int64_t began_ns_;
  std::uint64_t held_bytes_ = 0;
  std::uint64_t steps_ = 0;
};

/// Memory that counts against a budget until this object is cleared or destroyed.
class Reservation {
 public:
  explicit Reservation(Budget& budget) : budget_(budget) {}
  ~Reservation() { clear(); }
  Reservation(const Reservation&) = delete;
  Reservation& operator=(const Reservation&) = delete;

  Status grow(std::uint64_t bytes) {
    bytes_ += bytes;
    return budget_.hold(bytes);
  }
  Status resize(std::uint64_t bytes) {
    clear();
    return grow(bytes);
  }
  void clear() { budget_.release(std::exchange(bytes_, 0)); }

 private:
  Budget& budget_;
  std::uint64_t bytes_ = 0;
};

}  // namespace braid::datum
