// SPDX-License-Identifier: Apache-2.0
// The memory, time and cancellation limits of one running statement or other request.
// Layer: budget. Threads: step() belongs to one thread; any may call the rest.
#pragma once

#include <atomic>
#include <cstdint>
#include <memory>
#include <optional>
#include <utility>

#include "base/env/clock.h"
#include "braid/cancellation.h"
#include "braid/result.h"
#include "braid/value.h"

namespace braid {
struct Caller;
}  // namespace braid

namespace braid::base {

/// Of one string, list or map, with everything in it.
inline constexpr std::uint64_t kComputedValueBytesMax = std::uint64_t{1} << 30U;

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
    /// Counts from `caller_began_ns`, unlike `time_ms`.
    std::uint64_t caller_time_ms = 0;
    std::int64_t caller_began_ns = 0;
    /// What errors call the work.
    const char* subject = "query";
  };
  Budget(const env::Clock& clock, Limits limits);
  /// For another thread of the same statement, which `stop` ends early, or for a part of the work
  /// that may hold only `memory_bytes`.
  Budget(Budget& parent, Cancellation stop, std::uint64_t memory_bytes = UINT64_MAX);
  ~Budget() {
    if (const std::uint64_t held = held_bytes_; held >= kSharedBytes) release(held);
  }
  Budget(const Budget&) = delete;
  Budget& operator=(const Budget&) = delete;

  const env::Clock& time_source() const { return clock_; }

  /// Counts the bytes even if that exceeds the limit (`resource_limit`).
  Status hold(std::uint64_t bytes) {
    const std::uint64_t before = held_bytes_.fetch_add(bytes, std::memory_order_relaxed);
    const std::uint64_t shared = shared_part(before + bytes) - shared_part(before);
    if (shared == 0 && before + bytes <= limits_.memory_bytes) return Unit{};
    return hold_shared(shared, before + bytes);
  }
  void release(std::uint64_t bytes) {
    if (bytes == 0) return;
    const std::uint64_t before = held_bytes_.fetch_sub(bytes, std::memory_order_relaxed);
    const std::uint64_t shared = shared_part(before) - shared_part(before - bytes);
    if (shared != 0) release_shared(shared);
  }
  /// `resource_limit` unless the statement could hold so many more bytes.
  Status check_room(std::uint64_t bytes) const;
  std::uint64_t bytes_max() const { return limits_.memory_bytes; }
  /// Whether one value of `count` elements may be built. Call it before a large allocation.
  Status admit(std::uint64_t count, std::uint64_t element_bytes = 1) const;
  /// `cancelled` or `deadline_exceeded` if the statement must end.
  Status poll() const;
  /// Leaves this much time out of Limits::time_ms.
  void skip_time(std::int64_t ns) { began_ns_.fetch_add(ns, std::memory_order_relaxed); }
  /// poll() for inner loops: looks at the clock only after some thousand steps.
  Status step(std::uint64_t steps = 1) {
    steps_ += steps;
    if (steps_ < kStepsBetweenPolls) return Unit{};
    steps_ = 0;
    return poll();
  }

 private:
  static constexpr std::uint64_t kStepsBetweenPolls = 4096;
  /// The parent or the pool is told of memory in multiples of this, so that threads rarely contend.
  static constexpr std::uint64_t kSharedBytes = std::uint64_t{1} << 16U;
  static std::uint64_t shared_part(std::uint64_t bytes) { return bytes & ~(kSharedBytes - 1); }
  Status hold_shared(std::uint64_t bytes, std::uint64_t held);
  void release_shared(std::uint64_t bytes);
  Error exhausted(std::uint64_t bytes) const;

  const env::Clock& clock_;
  Budget* const parent_ = nullptr;
  Limits limits_;
  std::atomic<std::int64_t> began_ns_;
  std::atomic<std::uint64_t> held_bytes_{0};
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
    if (bytes > bytes_) return grow(bytes - bytes_);
    budget_.release(std::exchange(bytes_, bytes) - bytes);
    return Unit{};
  }
  void clear() { budget_.release(std::exchange(bytes_, 0)); }

 private:
  Budget& budget_;
  std::uint64_t bytes_ = 0;
};

/// Adds the caller's time limit, cancellation and memory pool.
Budget::Limits with_caller(const Caller& caller, Budget::Limits limits);
/// The limits of a call that has none of its own. All budgets with these limits end at the same
/// time. `caller` may be null.
Budget::Limits request_limits(const env::Clock& clock, const Caller* caller);

/// An estimate of the memory of a value.
std::uint64_t memory_of(const Value& value);
std::uint64_t memory_of(const Value::Object& object);

}  // namespace braid::base
