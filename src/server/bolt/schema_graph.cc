// SPDX-License-Identifier: Apache-2.0
#include "server/bolt/schema_graph.h"

#include <algorithm>
#include <initializer_list>
#include <string>
#include <utility>

#include "formats/json/json.h"

namespace braid::bolt {
namespace {

bool has_just(const Value::Object& map, std::initializer_list<std::string_view> names) {
  return std::is_permutation(map.names.begin(), map.names.end(), names.begin(), names.end());
}

std::string schema_element_id(const Value& name) { return "schema:" + json::to_text(name); }

}  // namespace

Value with_schema_elements(const Value& value) {
  if (const auto* const list = value.as<Value::List>()) {
    Value::List out(list->size());
    std::ranges::transform(*list, out.begin(), with_schema_elements);
    return out;
  }
  if (!value.is<Value::Object>() || value.tag() != Value::Tag::kNone) return value;
  Value::Object map = *value.as<Value::Object>();
  const char* const naming = json::find(map, "type") != nullptr ? "type" : "name";
  const Value name = json::text_in(map, naming);
  if (has_just(map, {"name", "count", "indexes", "constraints"})) {
    json::set(map, "@id", schema_element_id(name));
    json::set(map, "@labels", Value::List(1, name));
    return Value::tagged(Value::Tag::kNode, std::move(map));
  }
  if (has_just(map, {naming, "start", "end", "count", "out", "in"})) {
    const Value start = json::value_in(map, "start");
    const Value end = json::value_in(map, "end");
    json::set(map, "@id", schema_element_id(Value::List{start, name, end}));
    json::set(map, "@type", name);
    json::set(map, "@src", schema_element_id(start));
    json::set(map, "@dst", schema_element_id(end));
    return Value::tagged(Value::Tag::kEdge, std::move(map));
  }
  std::ranges::transform(map.values, map.values.begin(), with_schema_elements);
  return map;
}

}  // namespace braid::bolt
