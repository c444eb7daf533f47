// SPDX-License-Identifier: Apache-2.0
// Converts the scalar types of Arrow and Parquet that Value has no alternative for.
// Layer: input.
// Threads: pure functions.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "braid/value.h"

namespace braid::tabular::arrow {

float from_half_float(std::uint16_t bits);
/// Requires: `bytes` is a little-endian two's complement integer of 1 to 32 bytes.
std::string decimal_text(std::string_view bytes, int scale);
/// A result of decimal_text() as a number, or as that text if a number would lose digits.
Value decimal_value(const std::string& text);
/// Requires: 16 bytes.
std::string uuid_text(std::string_view bytes);

// These take a number of units, and return null if it is out of range.
Value date_value(std::int64_t count, std::int64_t unit_ns);
Value time_value(std::int64_t count, std::int64_t unit_ns, bool is_utc);
/// A DateTime if that is exact, and otherwise a zoned datetime in UTC.
Value timestamp_value(std::int64_t count, std::int64_t unit_ns);
/// Shows a result of timestamp_value() in the zone of its Field. An unknown zone is left as UTC.
Value timestamp_in_zone(const Value& utc, std::string_view zone);
Value duration_value(std::int64_t months, std::int64_t days, std::int64_t count,
                     std::int64_t unit_ns);

}  // namespace braid::tabular::arrow
