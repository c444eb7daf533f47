// SPDX-License-Identifier: Apache-2.0
// Building blocks for loops over columns.
// Layer: datum. Threads: pure functions.
#pragma once

#include <cstdint>
#include <optional>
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

/// Applies `operation` to the bits of a packed column that is not constant, also to those of nulls.
template <class Operation>
Column map_packed(Type type, const Column& values, const Operation& operation) {
  std::vector<std::int64_t> bits(values.bits().begin(), values.bits().end());
  for (std::int64_t& each : bits) each = operation(each);
  return with_nulls_of(type, std::move(bits), values, Column());
}

/// Longer strings are left to loops that check the deadline between rows.
inline constexpr std::size_t kKernelTextBytesMax = 4096;

inline bool is_kernel_text(const Datum& value) {
  return value.is(Type::string) && value.text().size() <= kKernelTextBytesMax;
}

// The next two keep nulls. They return nothing for a constant, and for a column with other values
// than is_kernel_text() accepts.

/// A packed column of `measure(text)`.
template <class Measure>
std::optional<Column> measure_texts(Type type, const Column& texts, const Measure& measure) {
  if (texts.is_packed() || texts.is_constant()) return std::nullopt;
  const std::span<const Datum> in = texts.datums();
  std::vector<std::int64_t> bits(in.size());
  std::vector<std::uint8_t> nulls;
  for (std::size_t row = 0; row < in.size(); ++row) {
    if (is_kernel_text(in[row])) [[likely]] {
      bits[row] = measure(in[row].text());
    } else if (in[row].is_null()) {
      nulls.resize(in.size());
      nulls[row] = 1;
    } else {
      return std::nullopt;
    }
  }
  return Column(type, std::move(bits), std::move(nulls));
}

/// A column of `map(datum)`.
template <class Map>
std::optional<Column> map_texts(const Column& texts, const Map& map) {
  if (texts.is_packed() || texts.is_constant()) return std::nullopt;
  std::vector<Datum> out(texts.size());
  Datum* next = out.data();
  for (const Datum& text : texts.datums()) {
    if (is_kernel_text(text)) [[likely]] {
      *next = map(text);
    } else if (!text.is_null()) {
      return std::nullopt;
    }
    ++next;
  }
  return Column::of_datums(std::move(out));
}

}  // namespace braid::datum
