// SPDX-License-Identifier: Apache-2.0
// The types that a column may get, as a set of bits, and those that a cell or a header allows.
// Layer: input. Threads: pure functions.
#pragma once

#include <bit>
#include <cstdint>
#include <string_view>

#include "formats/input/tabular/mapping/header.h"

namespace braid::tabular::candidate {

using Set = std::uint32_t;

// The bits are in the order of preference: scalars, lists of them, a document in text, String, and
// any Json.
inline constexpr unsigned kListShift = 8;
inline constexpr unsigned kCount = 19;
inline constexpr Set kBool = 1U << 0U;
inline constexpr Set kSigned = 1U << 1U;
inline constexpr Set kUnsigned = 1U << 2U;
inline constexpr Set kFloat = 1U << 3U;
inline constexpr Set kDate = 1U << 4U;
inline constexpr Set kDateTime = 1U << 5U;
inline constexpr Set kBlob = 1U << 6U;
inline constexpr Set kStringList = 1U << 15U;
inline constexpr Set kDocument = 1U << 16U;
inline constexpr Set kString = 1U << 17U;
inline constexpr Set kJson = 1U << 18U;
inline constexpr Set kScalars = kBlob - 1;

columnar::PropertyType type_at(unsigned index);
inline unsigned first_of(Set set) { return static_cast<unsigned>(std::countr_zero(set)); }

Set lists_of(Set elements);

Set of_json(std::string_view text);
Set of_text(std::string_view text);
Set of_cell(const Cell& cell);
Set of_header(const HeaderField& field);
/// The types that are known to take this value of a frame without a warning.
Set of_exact_number(const Value& value);
/// The same for a list of floats.
Set of_exact_floats(const Value& value);

}  // namespace braid::tabular::candidate
