// SPDX-License-Identifier: Apache-2.0
#include "query/datum/budget.h"

#include <algorithm>

namespace braid::datum {

Budget::Budget(const env::Clock& clock, Limits limits)
    : clock_(clock),
      limits_(std::move(limits)),
      began_ns_(limits_.time_ms == 0 ? 0 : clock.steady_ns()) {
  if (limits_.pool) limits_.memory_bytes = std::min(limits_.memory_bytes, limits_.pool->bytes_max);
}

Budget::Budget(Budget& parent, Cancellation stop)
    : clock_(parent.clock_),
      parent_(&parent),
      limits_{parent.limits_.memory_bytes, 0, std::move(stop)},
      began_ns_(0) {}

Status Budget::hold_shared(std::uint64_t bytes, std::uint64_t held) {
  if (parent_ != nullptr) return parent_->hold(bytes);
  const std::uint64_t pooled = limits_.pool ? limits_.pool->bytes_used += bytes : 0;
  if (held > limits_.memory_bytes) return exhausted(held);
  if (!limits_.pool || pooled <= limits_.pool->bytes_max) return Unit{};
  return Error(ErrorCode::unavailable,
               "other queries are using the available memory; try again later")
      .with("resource", "total_query_memory_bytes")
      .with("limit", limits_.pool->bytes_max);
}

void Budget::release_shared(std::uint64_t bytes) {
  if (parent_ != nullptr) parent_->release(bytes);
  if (limits_.pool) limits_.pool->bytes_used -= bytes;
}

Status Budget::check_room(std::uint64_t bytes) const {
  if (parent_ != nullptr) return parent_->check_room(bytes);
  bytes += held_bytes_.load(std::memory_order_relaxed);
  return bytes <= limits_.memory_bytes ? Status(Unit{}) : exhausted(bytes);
}

Error Budget::exhausted(std::uint64_t bytes) const {
  return Error(ErrorCode::resource_limit,
               "the query exceeds its memory limit; ask for fewer rows, or raise the limit")
      .with("resource", "query_memory_bytes")
      .with("limit", limits_.memory_bytes)
      .with("actual", bytes);
}

Status Budget::admit(std::uint64_t count, std::uint64_t element_bytes) const {
  std::uint64_t bytes = 0;
  if (__builtin_mul_overflow(count, element_bytes, &bytes) || bytes > kDatumBytesMax) {
    return Error(ErrorCode::resource_limit,
                 "a string, list or map would be larger than 1 GiB; split it over several rows")
        .with("resource", "query_value_bytes")
        .with("limit", kDatumBytesMax);
  }
  return check_room(bytes);
}

Status Budget::poll() const {
  if ((limits_.cancellation && limits_.cancellation->is_cancelled()) ||
      (limits_.caller_cancellation && limits_.caller_cancellation->is_cancelled())) {
    return Error(ErrorCode::cancelled, "the query was cancelled");
  }
  if (parent_ != nullptr) return parent_->poll();
  if (limits_.time_ms == 0) return Unit{};
  const std::int64_t spent_ms = (clock_.steady_ns() - began_ns_) / 1'000'000;
  if (static_cast<std::uint64_t>(spent_ms) < limits_.time_ms) return Unit{};
  return Error(ErrorCode::deadline_exceeded, "the query exceeded its time limit")
      .with("resource", "query_time_ms")
      .with("limit", limits_.time_ms);
}

}  // namespace braid::datum
