// SPDX-License-Identifier: Apache-2.0
// Points in time: a date, a time of day or both, with or without a time zone.
// Layer: temporal. Threads: values.
#pragma once

#include <compare>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "base/temporal/calendar.h"

namespace braid::temporal {

/// Numbered as Value::Tag.
enum class Kind : std::uint8_t {
  date = 1,
  local_time = 2,
  time = 3,
  local_date_time = 4,
  date_time = 5
};
constexpr bool has_date(Kind kind) { return kind != Kind::local_time && kind != Kind::time; }
constexpr bool has_time(Kind kind) { return kind != Kind::date; }
constexpr bool has_zone(Kind kind) { return kind == Kind::time || kind == Kind::date_time; }
/// The name of the Cypher function that constructs it.
std::string_view name_of(Kind kind);

inline constexpr std::int32_t kOffsetSecondsMax = 18 * 3600;

struct Zone {
  /// Seconds east of UTC.
  std::int32_t offset = 0;
  /// An IANA name, or empty for a fixed offset.
  std::string name = {};
  friend std::strong_ordering operator<=>(const Zone&, const Zone&) = default;
};
/// Whether the text has the form of an IANA name. Such a name cannot lead out of the tz database.
bool is_zone_name(std::string_view name);

/// The parts that its kind lacks are zero. Only a date_time has a zone name.
struct Moment {
  Kind kind = Kind::date_time;
  /// The local date, and the local time since midnight.
  std::int64_t days = 0;
  std::int64_t nanos = 0;
  Zone zone = {};

  std::int64_t epoch_seconds() const {
    return days * kDaySeconds + nanos / kSecondNs - zone.offset;
  }
  Wide epoch_ns() const { return Wide{days} * kDayNs + nanos - Wide{zone.offset} * kSecondNs; }
};

/// By instant, then offset, then zone name.
std::strong_ordering order(const Moment& left, const Moment& right);

/// Drops the parts that `kind` lacks.
Moment project(Moment value, Kind kind);

// These return a date_time.
Moment from_epoch_ms(std::int64_t ms);
Result<Moment> at_instant(Wide epoch_ns, Zone zone);
/// A local time that the zone skips moves forward by the length of the gap. One that occurs twice
/// gets `preferred_offset` if that is valid, and otherwise is the earlier instant.
Result<Moment> at_local_time(std::int64_t days, std::int64_t nanos, const Zone& zone,
                             std::optional<std::int32_t> preferred_offset = std::nullopt);

/// The inverse of from_epoch_ms(), if there is one.
std::optional<std::int64_t> exact_epoch_ms(const Moment& value);

}  // namespace braid::temporal
