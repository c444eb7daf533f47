// SPDX-License-Identifier: Apache-2.0
// Datums as JSON text.
// Layer: datum. Threads: pure functions.
#pragma once

#include <cstdint>
#include <string_view>

#include "query/datum/datum.h"
#include "query/datum/functions/json_path.h"

namespace braid::functions {

/// lenient_json.h describes the second.
enum class JsonSyntax : std::uint8_t { kStrict, kLenient };

Result<datum::Datum> from_json(std::string_view text, datum::Budget& budget,
                               const JsonPath& path = {}, JsonSyntax syntax = JsonSyntax::kStrict);
/// A String. `type_error` if the value contains a node or edge.
Result<datum::Datum> to_json(const datum::Datum& value, datum::Budget& budget);

}  // namespace braid::functions
