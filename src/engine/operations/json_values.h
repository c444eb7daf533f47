// SPDX-License-Identifier: Apache-2.0
// The JSON that a client and a server exchange inside operations.
// Layer: operations.
// Threads: pure functions.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "braid/result.h"
#include "braid/value.h"

namespace braid::ops {

/// Unlike json_line(), writes the float 1.0 so that it is read as a float again.
std::string exact_json(const Value& value);
Result<Value::Object> parse_json_object(std::string_view text);

// These return null or an empty result for a member that is absent or has another type.
Value value_in(const Value::Object& object, std::string_view name);
std::string text_in(const Value::Object& object, std::string_view name);
std::vector<Value::Object> objects_in(const Value::Object& object, std::string_view name);

}  // namespace braid::ops
