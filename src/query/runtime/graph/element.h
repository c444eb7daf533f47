// SPDX-License-Identifier: Apache-2.0
// How a running statement refers to a node or an edge.
// Layer: runtime. Threads: values.
#pragma once

#include <cstdint>

#include "query/datum/budget.h"
#include "query/datum/column.h"
#include "query/datum/located.h"

namespace braid::runtime {

using datum::Column;
using datum::ColumnPointer;
using datum::Datum;
using datum::located;
using datum::Selection;
using datum::Type;

/// The bits of a node or edge datum. From the top: the position of its table in the schema, with
/// node types first; kLocalBit; and a row number.
using Element = std::int64_t;
inline constexpr Element kNoElement = -1;
/// Set if the statement numbered the row itself, and not table::NumberedRows.
inline constexpr Element kLocalBit = Element{1} << 32U;

inline Element first_element(std::size_t table) { return static_cast<Element>(table) << 33U; }
inline std::size_t table_position(Element element) {
  return static_cast<std::size_t>(element) >> 33U;
}
inline std::uint32_t row_number(Element element) { return static_cast<std::uint32_t>(element); }

/// Whether Column::bits() has a value of this type for every row.
inline bool holds_only(const Column& column, Type type) {
  return column.packed_type() == type && column.nulls().empty() && !column.is_constant();
}

}  // namespace braid::runtime
