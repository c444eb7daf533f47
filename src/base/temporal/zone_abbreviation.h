// SPDX-License-Identifier: Apache-2.0
// The short names of time zones.
// Layer: temporal. Threads: any.
#pragma once

#include <string>

#include "base/temporal/moment.h"

namespace braid::temporal {

/// Such as "CEST", or "-03" if the tz database has no letters. Requires: a named zone.
Result<std::string> zone_abbreviation(const Moment& value);

}  // namespace braid::temporal
