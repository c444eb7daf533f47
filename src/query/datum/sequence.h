// SPDX-License-Identifier: Apache-2.0
// Slices and concatenations that share the storage of a long operand. Repeating one of them, as
// reduce() does, takes amortized time in proportion to what is added or removed.
//
// A concatenation leaves room at both ends of its buffer, and a later one fills it. The values that
// already refer to the buffer do not change, because each sees only its own range.
// Layer: datum. Threads: any may read the results. Only the budget's thread extends a buffer.
#pragma once

#include <cstddef>

#include "query/datum/budget.h"
#include "query/datum/datum.h"

namespace braid::datum {

// The caller charges the results (Datum::charge).

/// Requires: from <= to <= the size of the list. `slices`: how many the caller has taken of it,
/// with this one. Short slices are copied until they add up to much of the list.
Result<Datum> slice_of(const Datum& list, std::size_t from, std::size_t to, Budget& budget,
                       std::size_t slices = 1);
/// An operand that is not a list counts as a list of one element.
Result<Datum> join_lists(const Datum& left, const Datum& right, Budget& budget);
/// For long strings; TextBuilder is quicker for short ones.
Result<Datum> join_strings(const Datum& left, const Datum& right, Budget& budget);

}  // namespace braid::datum
