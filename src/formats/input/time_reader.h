// SPDX-License-Identifier: Apache-2.0
// Reads the dates and times of a load, in any input format. `kind` is date or date_time.
// Layer: input.
// Threads: one at a time for a context.
#pragma once

#include <string_view>

#include "base/value/type.h"
#include "braid/value.h"
#include "formats/input/value_context.h"

namespace braid::load {

/// Reads what split_time() or columnar::parse_date_time() accepts, or a number of time units.
Refused read_time(std::string_view text, columnar::ScalarKind kind, const ValueContext& context,
                  Value& out);

/// Refuses `time`, which was read from an integer in the default unit, if it is implausible.
Refused check_default_unit(const Value& time);

inline constexpr std::string_view kTimeUnitRemedy =
    "give the unit with <time_unit days>, <= s>, <= ms>, <= us>, <= ns> or <= digits> "
    "(YYYYMMDD)"_refs;

}  // namespace braid::load
