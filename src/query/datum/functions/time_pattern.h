// SPDX-License-Identifier: Apache-2.0
// Patterns such as `yyyy-MM-dd`, as Java reads them in the locale en-US. Errors: `type_error`.
// Layer: datum. Threads: immutable.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/temporal/duration.h"

namespace braid::functions {

struct TimePattern {
  enum class Dialect : std::uint8_t {
    formatter,  ///< DateTimeFormatter
    named,      ///< the same, or a name such as `iso_date`
    simple,     ///< SimpleDateFormat
  };
  struct Part {
    /// Also `[` and `]` around an optional section, or one of the constants below.
    char letter = kLiteral;
    std::size_t count = 1;
    std::string literal = {};
  };
  static constexpr char kLiteral = '\'';
  // Only named patterns have these two.
  static constexpr char kShortestFraction = 'I';
  static constexpr char kZoneName = 'J';

  static constexpr std::string_view kMonths[] = {"January",   "February", "March",    "April",
                                                 "May",       "June",     "July",     "August",
                                                 "September", "October",  "November", "December"};
  static constexpr std::string_view kWeekdays[] = {"Monday", "Tuesday",  "Wednesday", "Thursday",
                                                   "Friday", "Saturday", "Sunday"};

  /// Limits the size of the pattern, and so the work and the result of the other functions.
  static Result<TimePattern> compile(std::string_view source, Dialect dialect);
  /// What a letter counts in a duration. Fails for other letters, and for the fractions S and n.
  static Result<temporal::DurationUnit> duration_unit(char letter);

  Result<std::string> format(const temporal::Moment& value) const;
  Result<std::string> format(const temporal::Duration& value) const;
  /// The kind of the result says which of date, time and zone the text has.
  Result<temporal::Moment> parse_moment(std::string_view text) const;
  Result<temporal::Duration> parse_duration(std::string_view text) const;

  /// The position of the `]` for the `[` at `open`, or the number of parts.
  std::size_t section_end(std::size_t open) const;

  std::vector<Part> parts;
  bool is_simple = false;
};

}  // namespace braid::functions
