// SPDX-License-Identifier: Apache-2.0
// JSON documents as values, and access to the members of objects.
// Layer: json. Threads: pure; any thread.
#pragma once

#include <cstdint>
#include <functional>
#include <initializer_list>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "braid/result.h"
#include "braid/value.h"

namespace braid::json {

/// Is told of further memory before it is allocated, in steps of at least 64 KiB. Its error ends
/// the work. Parsing counts each value twice: a growing list is moved, and a statement copies its
/// parameters.
using Hold = std::function<Status(std::uint64_t bytes)>;

/// `parse_error` with a span, also for a duplicate key; `resource_limit` beyond 256 levels.
Result<Value> parse(std::string_view text, const Hold& hold = {});
/// The same, and `parse_error` for anything but an object.
Result<Value::Object> parse_object(std::string_view text);
/// Query parameters: an object, or null for `null` or a blank text.
Result<Value> parse_parameter_object(std::string_view text, const Hold& hold = {});
/// The members of that object.
Result<std::map<std::string, Value, std::less<>>> parse_parameters(std::string_view text,
                                                                   const Hold& hold = {});
/// One line, without a line end.
std::string to_text(const Value& value);
/// Unlike to_text(), writes the float 1.0 so that it is read as a float again.
std::string to_exact_text(const Value& value);

Value::Object object(std::initializer_list<std::pair<std::string_view, Value>> members);
/// Moves the members out. Empty if it is not an object.
Value::Object take_object(Value value);
/// Replaces or appends.
void set(Value::Object& members, std::string_view name, Value value);
/// Null if there is no such member, or if its value is null.
const Value* find(const Value::Object& members, std::string_view name);

/// The member if it is a T; otherwise an empty T.
template <class T>
const T& member(const Value::Object& members, std::string_view name) {
  static const T kEmpty{};
  const Value* value = find(members, name);
  return value != nullptr && value->is<T>() ? *value->as<T>() : kEmpty;
}

// These return null or an empty result for a member that is absent or has another type.
Value value_in(const Value::Object& members, std::string_view name);
std::string text_in(const Value::Object& members, std::string_view name);
std::vector<Value::Object> objects_in(const Value::Object& members, std::string_view name);

}  // namespace braid::json
