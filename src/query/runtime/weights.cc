// SPDX-License-Identifier: Apache-2.0
#include "query/runtime/weights.h"

#include <algorithm>
#include <numeric>

namespace braid::runtime {
namespace {

/// Stands for this count and all larger ones.
constexpr std::int64_t kUncountable = INT64_MAX;

std::int64_t plus(std::int64_t count, std::int64_t more) {
  return __builtin_add_overflow(count, more, &count) ? kUncountable : count;
}

std::int64_t total_of(std::span<const std::int64_t> counts) {
  // Counts of 32 bits cannot overflow within a batch, and a loop without checks is vectorised.
  std::uint64_t total = 0;
  std::int64_t any_bits = 0;
  for (const std::int64_t count : counts) {
    total += static_cast<std::uint64_t>(count);
    any_bits |= count;
  }
  if (any_bits <= UINT32_MAX) return static_cast<std::int64_t>(total);
  return std::accumulate(counts.begin(), counts.end(), std::int64_t{0}, plus);
}

}  // namespace

ColumnPointer product_of(const Slots& slots, const Batch& batch) {
  ColumnPointer first;
  Counts product;
  for (const Slot slot : slots) {
    if (!batch.has(slot)) continue;
    if (first == nullptr) {
      first = batch.column(slot);
      continue;
    }
    if (product.empty()) product.assign(first->bits().begin(), first->bits().end());
    const std::int64_t* factor = batch.column(slot)->bits().data();
    for (std::int64_t& each : product) {
      if (__builtin_mul_overflow(each, *factor++, &each)) each = kUncountable;
    }
  }
  return product.empty() ? first : datum::share(Column(Type::integer, std::move(product)));
}

void add_counts(std::span<const std::uint32_t> groups, const Column* weights, Counts& counts) {
  if (counts.size() == 1) {
    counts[0] =
        plus(counts[0], weights == nullptr ? std::ssize(groups) : total_of(weights->bits()));
  } else if (weights == nullptr) {
    for (const std::uint32_t group : groups) ++counts[group];
  } else {
    const std::int64_t* weight = weights->bits().data();
    for (const std::uint32_t group : groups) counts[group] = plus(counts[group], *weight++);
  }
}

Status check_counts(const Counts& counts) {
  if (std::find(counts.begin(), counts.end(), kUncountable) == counts.end()) return Unit{};
  return datum::fault("ArithmeticError", "range", "a count does not fit into 64 bits");
}

}  // namespace braid::runtime
