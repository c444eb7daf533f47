// SPDX-License-Identifier: Apache-2.0
// Reads and creates the temporal values of Cypher (docs/user/interfaces/cpp.md).
// Layer: datum. Threads: any.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "braid/result.h"
#include "braid/value.h"

namespace braid {

/// A day of the proleptic Gregorian calendar, in the years -999,999,999 to 999,999,999.
struct LocalDate {
  std::int32_t year = 1970;
  std::int32_t month = 1;
  std::int32_t day = 1;
  friend auto operator<=>(const LocalDate&, const LocalDate&) = default;
};

struct LocalTime {
  std::int32_t hour = 0;
  std::int32_t minute = 0;
  std::int32_t second = 0;
  std::int32_t nanosecond = 0;
  friend auto operator<=>(const LocalTime&, const LocalTime&) = default;
};

struct ZonedTime {
  LocalTime time = {};
  /// East of UTC; at most 18 hours either way.
  std::int32_t offset_seconds = 0;
  friend bool operator==(const ZonedTime&, const ZonedTime&) = default;
};

struct LocalDateTime {
  LocalDate date = {};
  LocalTime time = {};
  friend auto operator<=>(const LocalDateTime&, const LocalDateTime&) = default;
};

struct ZonedDateTime {
  LocalDate date = {};
  LocalTime time = {};
  /// With a zone name, make_value() uses it only to choose between two equal local times.
  std::int32_t offset_seconds = 0;
  /// An IANA name such as "Europe/Paris", or empty for a fixed offset.
  std::string zone = {};

  /// Since 1970-01-01T00:00Z, according to `offset_seconds`.
  std::int64_t epoch_seconds() const;
  friend bool operator==(const ZonedDateTime&, const ZonedDateTime&) = default;
};

struct Duration {
  std::int64_t months = 0;
  std::int64_t days = 0;
  std::int64_t seconds = 0;
  /// as_duration() returns 0 to 999,999,999, also with negative seconds.
  std::int64_t nanoseconds = 0;
  friend bool operator==(const Duration&, const Duration&) = default;
};

// Each returns nullopt for a value of another type, including a plain string.
/// Also reads a Date.
std::optional<LocalDate> as_date(const Value& value);
std::optional<LocalTime> as_local_time(const Value& value);
std::optional<ZonedTime> as_zoned_time(const Value& value);
std::optional<LocalDateTime> as_local_date_time(const Value& value);
/// Also reads a DateTime.
std::optional<ZonedDateTime> as_zoned_date_time(const Value& value);
std::optional<Duration> as_duration(const Value& value);

// The result holds a Date or DateTime if that can represent it. Each fails with `type_error` for a
// component that is out of range, or an unknown zone.
Result<Value> make_value(const LocalDate& value);
Result<Value> make_value(const LocalTime& value);
Result<Value> make_value(const ZonedTime& value);
Result<Value> make_value(const LocalDateTime& value);
Result<Value> make_value(const ZonedDateTime& value);
Result<Value> make_value(const Duration& value);
/// From ISO 8601 text. `type` is one of the temporal tags.
Result<Value> parse_temporal(Value::Tag type, std::string_view text);

}  // namespace braid
