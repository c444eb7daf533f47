// SPDX-License-Identifier: Apache-2.0
// Building blocks for loops over columns.
// Layer: datum. Threads: pure functions.
#pragma once

#include <cstdint>
#include <vector>

#include "query/datum/column.h"

namespace braid::datum {

/// A row without a copy. `scratch` receives it if the column is packed.
inline const Datum& borrow(const Column& column, std::size_t row, Datum& scratch) {
  if (!column.is_packed()) return column.datums()[row * column.stride()];
  scratch = column[row];
  return scratch;
}

/// A column of `bits` that is null where either packed operand is.
Column with_nulls_of(Type type, std::vector<std::int64_t> bits, const Column& left,
                     const Column& right);

/// Applies `operation` to the bits of two packed columns. A row is null if either operand is;
/// `operation` is called for such rows too, so that the loops have no branches.
template <class Operation>
Column combine_packed(Type type, const Column& left, const Column& right, std::size_t rows,
                      const Operation& operation) {
  std::vector<std::int64_t> bits(rows);
  std::int64_t* out = bits.data();
  const std::int64_t* a = left.bits().data();
  const std::int64_t* b = right.bits().data();
  if (left.is_constant()) {
    const std::int64_t constant = *a;
    const std::size_t stride = right.stride();
    for (std::size_t i = 0; i < rows; ++i) out[i] = operation(constant, b[i * stride]);
  } else if (right.is_constant()) {
    const std::int64_t constant = *b;
    for (std::size_t i = 0; i < rows; ++i) out[i] = operation(a[i], constant);
  } else {
    for (std::size_t i = 0; i < rows; ++i) out[i] = operation(a[i], b[i]);
  }
  return with_nulls_of(type, std::move(bits), left, right);
}

}  // namespace braid::datum
