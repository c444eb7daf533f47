// SPDX-License-Identifier: Apache-2.0
// ISO 8601 text. Parsing accepts calendar, week, quarter and ordinal dates in basic and extended
// form. Printing gives the canonical text, which is stored and must not change.
// Layer: temporal. Threads: any.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "base/temporal/duration.h"

namespace braid::temporal {

/// What to do if a text has both an offset and a zone name.
enum class StatedOffset : std::uint8_t {
  verify,
  trust,  ///< for stored values, since the rules of the zone may have changed
};

/// The zone defaults to UTC.
Result<Moment> parse_moment(Kind kind, std::string_view text, StatedOffset stated);
Result<Duration> parse_duration(std::string_view text);
/// An offset or a name. The name is not looked up.
Result<Zone> parse_zone(std::string_view text);

std::string to_text(const Moment& value);
std::string to_text(const Duration& value);
std::string offset_text(std::int32_t seconds);

}  // namespace braid::temporal
