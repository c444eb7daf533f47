// SPDX-License-Identifier: Apache-2.0
// What a DateTime property makes of a time. As in a load, a time without a zone is in UTC, and the
// digits after the millisecond are dropped.
// Layer: plan. Threads: pure functions.
#pragma once

#include <string_view>

#include "braid/value.h"
#include "query/datum/datum.h"

namespace braid::algebra {

/// Of a datetime with or without a zone: packed, unless it is out of range. Other values stay.
datum::Datum as_stored_instant(const datum::Datum& value);
/// Reads what columnar::parse_date_time() does, with any number of digits in the fraction.
Result<DateTime> parse_stored_instant(std::string_view text);

}  // namespace braid::algebra
