// SPDX-License-Identifier: Apache-2.0
// Money, percentages and accountants' negative numbers (docs/inputs/csv.md).
// Layer: input.
// Threads: pure functions.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "base/util/ascii.h"

namespace braid::tabular {

inline constexpr std::string_view kPercentUnit = "%";

struct WrittenAmount {
  /// Text that plain_number() accepts with at least one decimal mark. It has no exponent.
  std::string number;
  /// A currency, or kPercentUnit. Empty for "(5)" and "5-". A sign that stands for only one
  /// currency is given as its code.
  std::string unit;
  /// What shows that the text is no code such as RM101, and no range such as 30-.
  enum class Evidence : std::uint8_t { kNone, kColumn, kText };
  Evidence evidence = Evidence::kNone;
};

/// False for most plain numbers, and never for an amount.
inline bool may_be_amount(std::string_view text) {
  if (text.size() < 2) return false;
  return !base::is_digit(text.back()) || !base::is_digit(text[text.front() == '-' ? 1 : 0]);
}

/// Nothing for a plain number, and for text that is no amount.
std::optional<WrittenAmount> split_amount(std::string_view text);
/// The same for a column without a declared type. `has_money` is Column::has_money.
std::optional<WrittenAmount> evident_amount(std::string_view text, bool has_money);

/// Whether the number has two decimal places, or ends with a group of three digits.
bool has_form_of_money(std::string_view number);

}  // namespace braid::tabular
