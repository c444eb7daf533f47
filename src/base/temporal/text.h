// SPDX-License-Identifier: Apache-2.0
// Temporal values as they are stored. `kind` is the number of a Value::Tag, from 1 to 6. Any other
// kind, and text that is not of that kind, is a `bad_request`.
// Layer: temporal. Threads: any.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "base/temporal/duration.h"
#include "braid/result.h"

namespace braid::temporal {

/// The one spelling of a value. Reads the tz database only for a zone name without an offset.
Result<std::string> canonical_text(std::uint8_t kind, std::string_view text);

/// Bytes that sort as ORDER BY sorts the values of one kind, and are equal only for equal values.
/// No key is a prefix of another. The key of a date begins with its epoch day, and that of a zoned
/// datetime with its epoch second, as 8 big-endian bytes with the sign bit inverted.
Result<std::string> sort_key(std::uint8_t kind, std::string_view text);
std::string sort_key(const Moment& value);
std::string sort_key(const Duration& value);

/// sort_key() of a plain Date (kind 1) and of a plain DateTime (kind 5).
std::string sort_key_of_epoch_day(std::int64_t days);
std::string sort_key_of_epoch_ms(std::int64_t ms);

}  // namespace braid::temporal
