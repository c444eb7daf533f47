// SPDX-License-Identifier: Apache-2.0
#include "base/budget/budget.h"

#include <algorithm>
#include <string>

#include "base/budget/request_memory.h"
#include "base/env/memory_limit.h"
#include "base/value/float_list.h"
#include "braid/caller.h"

namespace braid::base {
namespace {

/// The deleter of a request_share(), which all copies of that pointer have in common.
struct PoolShare {
  std::shared_ptr<MemoryPool> pool;
  std::shared_ptr<MemoryQueue::Place> place;
  std::uint64_t bytes = 0;
  void operator()(MemoryPool* /*unowned*/) const {}
};

/// Returns the new sum. It wraps around, so that `bytes` may be negated.
std::uint64_t add_to_share(const std::shared_ptr<MemoryPool>& pool, std::uint64_t bytes) {
  auto* const share = std::get_deleter<PoolShare>(pool);
  return share == nullptr ? 0 : std::atomic_ref(share->bytes) += bytes;
}

}  // namespace

std::shared_ptr<MemoryPool> request_share(std::shared_ptr<MemoryPool> pool,
                                          std::shared_ptr<MemoryQueue::Place> place) {
  MemoryPool* const same = pool.get();
  return {same, PoolShare{std::move(pool), std::move(place)}};
}

std::uint64_t share_bytes(const std::shared_ptr<MemoryPool>& share) {
  return add_to_share(share, 0);
}

Budget::Budget(const env::Clock& clock, Limits limits)
    : clock_(clock),
      limits_(std::move(limits)),
      began_ns_(limits_.time_ms == 0 ? 0 : clock.steady_ns()) {
  if (limits_.pool) limits_.memory_bytes = std::min(limits_.memory_bytes, limits_.pool->bytes_max);
}

Budget::Budget(Budget& parent, Cancellation stop, std::uint64_t memory_bytes)
    : clock_(parent.clock_),
      parent_(&parent),
      limits_{std::min(parent.limits_.memory_bytes, memory_bytes), 0, std::move(stop)},
      began_ns_(0) {}

Status Budget::hold_shared(std::uint64_t bytes, std::uint64_t held) {
  if (parent_ != nullptr) {
    BRAID_TRY(parent_->hold(bytes));
    return held > limits_.memory_bytes ? Status(exhausted(held)) : Unit{};
  }
  env::work_bytes() += bytes;
  const std::uint64_t pooled = limits_.pool ? limits_.pool->bytes_used += bytes : 0;
  const std::uint64_t own = add_to_share(limits_.pool, bytes);
  if (held > limits_.memory_bytes) return exhausted(held);
  if (!limits_.pool) {
    const auto total_max = std::max(limits_.memory_bytes, env::bytes_for(env::MemoryShare::kWork));
    if (env::has_room_for_work(held, total_max)) return Unit{};
    return exhausted(env::work_bytes()).with("cause", "other work of this process holds memory");
  }
  if (own > limits_.pool->bytes_max) return exhausted(own);
  bool fits = pooled <= limits_.pool->bytes_max;
  if (const auto* const share = std::get_deleter<PoolShare>(limits_.pool);
      share != nullptr && share->place != nullptr) {
    BRAID_ASSIGN(fits, share->place->may_keep(own, [this] { return poll(); }));
  }
  if (fits) return Unit{};
  return Error(ErrorCode::unavailable,
               "other queries are using the available memory; try again later")
      .with("resource", "total_query_memory_bytes")
      .with("limit", limits_.pool->bytes_max);
}

void Budget::release_shared(std::uint64_t bytes) {
  if (parent_ != nullptr) return parent_->release(bytes);
  env::work_bytes() -= bytes;
  if (limits_.pool) limits_.pool->bytes_used -= bytes;
  add_to_share(limits_.pool, 0 - bytes);
}

Status Budget::check_room(std::uint64_t bytes) const {
  if (parent_ != nullptr) return parent_->check_room(bytes);
  bytes += held_bytes_.load(std::memory_order_relaxed);
  return bytes <= limits_.memory_bytes ? Status(Unit{}) : exhausted(bytes);
}

Error Budget::exhausted(std::uint64_t bytes) const {
  return Error(ErrorCode::resource_limit,
               std::string("the ") + limits_.subject +
                   " exceeds its memory limit; ask for fewer rows, or raise the limit")
      .with("resource", "query_memory_bytes")
      .with("limit", limits_.memory_bytes)
      .with("actual", bytes);
}

Status Budget::admit(std::uint64_t count, std::uint64_t element_bytes) const {
  std::uint64_t bytes = 0;
  if (__builtin_mul_overflow(count, element_bytes, &bytes) || bytes > kComputedValueBytesMax) {
    return Error(ErrorCode::resource_limit,
                 "a string, list or map would be larger than 1 GiB; split it over several rows")
        .with("resource", "query_value_bytes")
        .with("limit", kComputedValueBytesMax);
  }
  return check_room(bytes);
}

Status Budget::poll() const {
  if ((limits_.cancellation && limits_.cancellation->is_cancelled()) ||
      (limits_.caller_cancellation && limits_.caller_cancellation->is_cancelled())) {
    return Error(ErrorCode::cancelled, std::string("the ") + limits_.subject + " was cancelled");
  }
  if (parent_ != nullptr) return parent_->poll();
  if (limits_.time_ms == 0 && limits_.caller_time_ms == 0) return Unit{};
  const std::int64_t now_ns = clock_.steady_ns();
  for (const auto& [limit_ms, since_ns] :
       {std::pair(limits_.time_ms, began_ns_.load(std::memory_order_relaxed)),
        std::pair(limits_.caller_time_ms, limits_.caller_began_ns)}) {
    if (limit_ms == 0 || std::cmp_less((now_ns - since_ns) / 1'000'000, limit_ms)) continue;
    return Error(ErrorCode::deadline_exceeded,
                 std::string("the ") + limits_.subject + " exceeded its time limit")
        .with("resource", "query_time_ms")
        .with("limit", limit_ms);
  }
  return Unit{};
}

Budget::Limits with_caller(const Caller& caller, Budget::Limits limits) {
  if (caller.began_ns) {
    limits.caller_time_ms = caller.time_ms_max;
    limits.caller_began_ns = *caller.began_ns;
  } else if (caller.time_ms_max != 0 &&
             (limits.time_ms == 0 || caller.time_ms_max < limits.time_ms)) {
    limits.time_ms = caller.time_ms_max;
  }
  limits.caller_cancellation = caller.cancellation;
  limits.pool = caller.memory;
  return limits;
}

Budget::Limits request_limits(const env::Clock& clock, const Caller* caller) {
  Budget::Limits limits{.memory_bytes = UINT64_MAX, .subject = "request"};
  if (caller == nullptr) return limits;
  limits = with_caller(*caller, std::move(limits));
  if (limits.time_ms != 0) {
    limits.caller_time_ms = std::exchange(limits.time_ms, 0);
    limits.caller_began_ns = clock.steady_ns();
  }
  return limits;
}

std::uint64_t memory_of(const Value& value) {
  std::uint64_t bytes = sizeof(Value);
  if (const auto* text = value.as<std::string>()) return bytes + text->size();
  if (const auto* blob = value.as<Blob>()) return bytes + blob->bytes.size();
  if (const auto* vector = value.as<Value::Vector>()) return bytes + vector->size() * sizeof(float);
  if (const auto floats = columnar::floats_of(value)) return bytes + floats->bytes().size();
  if (const auto* object = value.as<Value::Object>()) return bytes + memory_of(*object);
  if (const auto* list = value.as<Value::List>()) {
    for (const Value& element : *list) bytes += memory_of(element);
  }
  return bytes;
}

std::uint64_t memory_of(const Value::Object& object) {
  std::uint64_t bytes = 0;
  for (const std::string& name : object.names) bytes += sizeof(std::string) + name.size();
  for (const Value& value : object.values) bytes += memory_of(value);
  return bytes;
}

}  // namespace braid::base
