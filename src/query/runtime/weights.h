// SPDX-License-Identifier: Apache-2.0
// Arithmetic on the counts of rows that stand for several (algebra::Expand::count_into). A count
// that overflows stays at its maximum, and is an error only if it reaches a result.
// Layer: runtime. Threads: pure functions.
#pragma once

#include <span>
#include <vector>

#include "query/runtime/batch.h"

namespace braid::runtime {

using Counts = std::vector<std::int64_t>;

/// Of those slots that the batch has. Null if it has none, so that each row stands for one.
ColumnPointer product_of(const Slots& slots, const Batch& batch);
/// Adds the weight of row `i` to `counts[groups[i]]`. `weights` may be null.
void add_counts(std::span<const std::uint32_t> groups, const Column* weights, Counts& counts);
Status check_counts(const Counts& counts);

}  // namespace braid::runtime
