// SPDX-License-Identifier: Apache-2.0
// Compares and sorts rows by the keys of a Sort.
// Layer: runtime. Threads: pure functions.
#pragma once

#include <compare>
#include <span>

#include "query/runtime/context.h"

namespace braid::runtime {

std::weak_ordering order_by(const algebra::Sort::Key& key, const Column& left, std::size_t left_row,
                            const Column& right, std::size_t right_row);

/// Ascending rows that include the `wanted` first by this key, and all that tie with those.
/// Requires: 0 < wanted <= size.
Selection candidates_for_first(const algebra::Sort::Key& key, const Column& values,
                               std::size_t size, std::size_t wanted);

/// The `wanted` first rows in a stable order. `values` has key `i` in slot `i`.
Result<Selection> sorted_rows(std::span<const algebra::Sort::Key> keys, const RowBuffer& values,
                              std::uint64_t wanted, Context& context);

}  // namespace braid::runtime
