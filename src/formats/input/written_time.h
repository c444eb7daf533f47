// SPDX-License-Identifier: Apache-2.0
// Splits a date or time, as people and programs write it, into its fields (docs/inputs/csv.md).
// Layer: input.
// Threads: pure functions.
#pragma once

#include <optional>
#include <string_view>

#include "braid/input.h"

namespace braid::load {

/// The fields are not checked against the calendar or the clock.
struct WrittenTime {
  int year = 0;
  int month = 0;
  int day = 0;
  int hour = 0;
  int minute = 0;
  int second = 0;
  int millisecond = 0;
  int offset_minutes = 0;
  /// A digit after the millisecond is not 0.
  bool is_finer = false;
  bool has_short_year = false;
  /// The separator of a date such as 01/02/2026, whose first number is in `day` although it may be
  /// the month. Otherwise 0.
  char local_separator = 0;

  /// The only order in which such a date can be valid; kDetect if there is none.
  DateOrder evident_order() const {
    if (local_separator == 0 || (day > 12) == (month > 12)) return DateOrder::kDetect;
    return day > 12 ? DateOrder::kDayFirst : DateOrder::kMonthFirst;
  }
};

std::optional<WrittenTime> split_time(std::string_view text);

}  // namespace braid::load
