// SPDX-License-Identifier: Apache-2.0
// The named components of temporal values. Names are not case-sensitive.
// Layer: temporal. Threads: any.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "base/temporal/duration.h"

namespace braid::temporal {

struct Fields {
  using Number = std::optional<std::int64_t>;
  Number year, month, day, week, day_of_week, quarter, day_of_quarter, ordinal_day;
  Number hour, minute, second, millisecond, microsecond, nanosecond;
  Number epoch_seconds, epoch_millis;
  /// Values that supply the components that are not given.
  std::optional<Moment> date, time;
  std::optional<Zone> zone;

  /// The member with a name such as `dayOfWeek`. Fails if `kind` has no such component.
  Result<Number*> number(std::string_view name, Kind kind);
};

/// `now_ms` decides the offset of a named zone for a time without a date.
Result<Moment> build(Kind kind, Fields fields, std::int64_t now_ms);
/// The start of the `unit` that contains `value`, with `overrides` applied. An overriding zone
/// keeps the local time.
Result<Moment> truncate(Kind kind, std::string_view unit, Moment value, Fields overrides,
                        std::int64_t now_ms);

/// `years` to `nanoseconds`.
Result<DurationUnit> duration_unit(std::string_view name);

// These return nullopt if the value has no such component.
std::optional<Wide> number_field(const Moment& value, std::string_view name);
std::optional<Wide> number_field(const Duration& value, std::string_view name);
std::optional<std::string> text_field(const Moment& value, std::string_view name);

}  // namespace braid::temporal
