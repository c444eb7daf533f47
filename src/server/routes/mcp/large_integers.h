// SPDX-License-Identifier: Apache-2.0
// Many hosts keep every JSON number as a double. So a result has an integer from 2^53 on as
// {"$integer": "DIGITS"}, and an argument in that form is the integer.
// Layer: routes. Threads: pure functions.
#pragma once

#include "braid/value.h"

namespace braid::routes::mcp {

Value with_marked_integers(const Value& result);
Value::Object with_unmarked_integers(const Value::Object& arguments);

}  // namespace braid::routes::mcp
