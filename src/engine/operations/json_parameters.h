// SPDX-License-Identifier: Apache-2.0
// The JSON object of --params as query parameters.
// Layer: operations.
// Threads: pure; any thread.
#pragma once

#include <string_view>

#include "braid/graph.h"
#include "braid/result.h"
#include "formats/json/json.h"

namespace braid::ops {

/// The members of a JSON object; none for `null` or a blank text.
/// Errors have a span in `text`: parse_error, also for a duplicate name; resource_limit for more
/// than 256 levels of nesting.
Result<Parameters> parse_parameters(std::string_view text, const json::Hold& hold = {});

}  // namespace braid::ops
