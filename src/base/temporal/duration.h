// SPDX-License-Identifier: Apache-2.0
// Durations and temporal arithmetic. A result that is out of range is an error.
// Layer: temporal. Threads: values.
#pragma once

#include <array>
#include <compare>
#include <cstdint>

#include "base/temporal/moment.h"

namespace braid::temporal {

/// Months, days and seconds are kept apart, because months and days vary in length.
struct Duration {
  std::int64_t months = 0;
  std::int64_t days = 0;
  std::int64_t seconds = 0;
  /// From 0 to 999,999,999, also if `seconds` is negative.
  std::int64_t nanos = 0;

  Wide time_ns() const { return Wide{seconds} * kSecondNs + nanos; }
  Wide average_ns() const { return Wide{months} * kMonthNs + Wide{days} * kDayNs + time_ns(); }
};

/// By average length, then months, then days.
std::strong_ordering order(const Duration& left, const Duration& right);

enum class Group : std::uint8_t { months, days, seconds };
struct DurationUnit {
  Group group = Group::seconds;
  std::int64_t average_ns = 1;
};
inline constexpr DurationUnit kYears{Group::months, 12 * kMonthNs};
inline constexpr DurationUnit kMonths{Group::months, kMonthNs};
inline constexpr DurationUnit kWeeks{Group::days, 7 * kDayNs};
inline constexpr DurationUnit kDays{Group::days, kDayNs};
inline constexpr DurationUnit kHours{Group::seconds, kHourNs};
inline constexpr DurationUnit kMinutes{Group::seconds, kMinuteNs};
inline constexpr DurationUnit kSeconds{Group::seconds, kSecondNs};
inline constexpr DurationUnit kNanoseconds{Group::seconds, 1};

/// Adds up amounts of time. In the total, a fraction of a month carries into the days, and a
/// fraction of a day into the seconds.
class DurationSum {
 public:
  void add(DurationUnit unit, Wide count);
  void add_real(DurationUnit unit, long double count);
  void add(const Duration& value, std::int64_t factor = 1);
  /// Requires: `divisor` is not 0.
  Result<Duration> total(std::int64_t divisor = 1) const;

 private:
  /// The average length of each Group.
  std::array<Wide, 3> ns_ = {};
  bool has_overflowed_ = false;
};

/// `value * factor / divisor`.
Result<Duration> scale(const Duration& value, double factor, double divisor);

/// Adds months, then days, then seconds; `sign` is 1 or -1. A time of day wraps around, and a date
/// uses only the whole days among the seconds.
Result<Moment> add(const Moment& start, const Duration& amount, int sign = 1);

/// In whole units of `only`, or in all three groups. A value takes a missing date or zone from the
/// other value; a missing time is midnight.
Result<Duration> between(const Moment& from, const Moment& to, std::optional<Group> only);

}  // namespace braid::temporal
