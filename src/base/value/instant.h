// SPDX-License-Identifier: Apache-2.0
// The DateTime that a temporal value from outside stands for.
// Layer: value.
// Threads: pure functions.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "base/temporal/iso.h"
#include "braid/value.h"

namespace braid::columnar {

/// Of a datetime with or without a zone; none is UTC, as in parse_date_time(). Digits below a
/// millisecond are cut. Nothing for another value, or one that is out of range.
inline std::optional<DateTime> instant_of(const Value& value) {
  if (const auto* const instant = value.as<DateTime>()) return *instant;
  const auto* const text = value.as<std::string>();
  if (text == nullptr ||
      (value.tag() != Value::Tag::kLocalDateTime && value.tag() != Value::Tag::kZonedDateTime))
    return std::nullopt;
  const auto moment = temporal::parse_moment(static_cast<temporal::Kind>(value.tag()), *text,
                                             temporal::StatedOffset::trust);
  if (!moment) return std::nullopt;
  const temporal::Wide ms = temporal::floor_div(moment->epoch_ns(), temporal::kMillisecondNs);
  if (!temporal::fits_64_bits(ms)) return std::nullopt;
  return DateTime{static_cast<std::int64_t>(ms)};
}

}  // namespace braid::columnar
