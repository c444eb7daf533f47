// SPDX-License-Identifier: Apache-2.0
// Money, percentages and accountants' negative numbers (docs/inputs/csv.md).
// Layer: input.
// Threads: pure functions.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "formats/input/value_context.h"

namespace braid::tabular {

inline constexpr std::string_view kPercentUnit = "%";

struct WrittenAmount {
  /// Text that plain_number() accepts with at least one decimal mark. It has no exponent.
  std::string number;
  /// A currency, or kPercentUnit. Empty for "(5)" and "5-". A sign that stands for only one
  /// currency is given as its code.
  std::string unit;
};

/// Nothing for a plain number, and for text that is no amount.
std::optional<WrittenAmount> split_amount(std::string_view text);

/// Warns if the amount `text` has another unit than its column, or if the column's is not known.
void check_amount_unit(std::string_view text, std::string_view unit,
                       const load::ValueContext& context);
/// For a number in a column of percentages: warns if it lacks the sign.
void check_percent_sign(std::string_view text, const load::ValueContext& context);

}  // namespace braid::tabular
