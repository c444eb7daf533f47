// SPDX-License-Identifier: Apache-2.0
#include "engine/operations/json_values.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "formats/json/json.h"

namespace braid::ops {

std::string exact_json(const Value& value) {
  std::vector<std::string> items;
  if (const auto* const list = value.as<Value::List>()) {
    for (const Value& item : *list) items.push_back(exact_json(item));
    return fmt::format("[{}]", fmt::join(items, ","));
  }
  if (const auto* const object = value.as<Value::Object>()) {
    for (std::size_t i = 0; i < object->names.size(); ++i)
      items.push_back(json::to_text(object->names[i]) + ':' + exact_json(object->values[i]));
    return fmt::format("{{{}}}", fmt::join(items, ","));
  }
  std::string text = json::to_text(value);
  if (value.is<double>() && text.find_first_not_of("-0123456789") == std::string::npos)
    text += ".0";
  return text;
}

Result<Value::Object> parse_json_object(std::string_view text) {
  BRAID_ASSIGN(const Value value, json::parse(text));
  if (const auto* const object = value.as<Value::Object>()) return *object;
  return Error(ErrorCode::parse_error, "the JSON text is not an object");
}

Value value_in(const Value::Object& object, std::string_view name) {
  const Value* const value = json::find(object, name);
  return value == nullptr ? Value() : *value;
}

std::string text_in(const Value::Object& object, std::string_view name) {
  return json::member<std::string>(object, name);
}

std::vector<Value::Object> objects_in(const Value::Object& object, std::string_view name) {
  std::vector<Value::Object> objects;
  for (const Value& item : json::member<Value::List>(object, name)) {
    if (const auto* const found = item.as<Value::Object>()) objects.push_back(*found);
  }
  return objects;
}

}  // namespace braid::ops
