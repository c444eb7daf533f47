// SPDX-License-Identifier: Apache-2.0
#include "engine/api/typed_json.h"

#include <charconv>
#include <optional>
#include <utility>

#include "base/value/document_text.h"
#include "base/value/float_list.h"
#include "base/value/value_text.h"
#include "engine/api/response.h"
#include "formats/json/json.h"
#include "query/datum/convert.h"

namespace braid::api {
namespace {

constexpr std::pair<std::string_view, Value::Tag> kObjectWrappers[] = {
    {"$object", Value::Tag::kNone},
    {"$node", Value::Tag::kNode},
    {"$edge", Value::Tag::kEdge},
    {"$path", Value::Tag::kPath}};

void append_typed(std::string& out, const Value& value) {
  if (const auto* list = value.as<Value::List>()) {
    columnar::append_json_array(out, *list, append_typed);
  } else if (const auto* vector = value.as<Value::Vector>()) {
    append_typed(out, columnar::FloatSpan(std::span(*vector)).elements());
  } else if (const auto* single = value.as<float>()) {
    columnar::append_extended_json(out, datum::widen(*single, datum::F32As::decimal));
  } else if (const auto* object = value.as<Value::Object>()) {
    for (const auto& [key, tag] : kObjectWrappers) {
      if (tag == value.tag()) out.append("{\"").append(key).append("\":");
    }
    columnar::append_json_object(out, object->names, object->values, append_typed);
    out += '}';
  } else {
    columnar::append_extended_json(out, value);
  }
}

Result<Value> decode_typed(const Value& value);

Result<Value::List> decode_typed_list(const Value::List& list) {
  Value::List out;
  out.reserve(list.size());
  for (const Value& item : list) {
    BRAID_ASSIGN(out.emplace_back(), decode_typed(item));
  }
  return out;
}

Result<Value> decode_typed(const Value& value) {
  if (const auto* list = value.as<Value::List>()) {
    BRAID_ASSIGN(Value::List items, decode_typed_list(*list));
    return Value(std::move(items));
  }
  const auto* const wrapper = value.as<Value::Object>();
  if (wrapper == nullptr) return value;
  for (const auto& [key, tag] : kObjectWrappers) {
    if (json::find(*wrapper, key) == nullptr) continue;
    const auto& object = json::member<Value::Object>(*wrapper, key);
    BRAID_ASSIGN(Value::List members, decode_typed_list(object.values));
    return Value::tagged(tag, Value::Object{object.names, std::move(members)});
  }
  return columnar::from_extended_json(value);
}

/// Nothing for an empty name, and for a name that a later server may have added.
std::optional<columnar::PropertyType> parse_column_type(const Value& given) {
  constexpr std::string_view kVector = "Vector(";
  if (!given.is<std::string>()) return std::nullopt;
  std::string_view name = *given.as<std::string>();
  columnar::PropertyType type;
  if (name.starts_with(kVector)) {
    std::int32_t size = 0;
    std::from_chars(name.data() + kVector.size(), name.data() + name.size(), size);
    if (size <= 0) return std::nullopt;
    type.shape = columnar::Shape::vector;
    type.vector_size = static_cast<std::uint32_t>(size);
    name = "F32";
  } else if (name.starts_with('[') && name.ends_with(']')) {
    type.shape = columnar::Shape::list;
    name = name.substr(1, name.size() - 2);
  }
  const auto kind = columnar::scalar_kind_named(name);
  if (!kind) return std::nullopt;
  type.kind = *kind;
  return type;
}

}  // namespace

shape::Field typed_values_field() {
  return shape::flag(kTypedValues,
                     "Parameters and JSON rows mark the types that JSON lacks, such as dates");
}

shape::Field extended_json_field() {
  return shape::flag(kTypedValues, "Values mark the types that JSON lacks, such as dates");
}

Value map_scalars(const Value& document, const std::function<Value(const Value&)>& change) {
  if (columnar::floats_of(document)) return document;
  const auto* const object = document.as<Value::Object>();
  const Value::List* const items = object != nullptr ? &object->values : document.as<Value::List>();
  if (items == nullptr) return change(document);
  Value::List changed;
  for (const Value& item : *items) changed.push_back(map_scalars(item, change));
  if (object == nullptr) return changed;
  return Value::tagged(document.tag(), Value::Object{object->names, std::move(changed)});
}

std::string extended_json(const Value& document) {
  const auto widen = [](float single) {
    return Value(datum::widen(single, datum::F32As::decimal));
  };
  std::string out;
  columnar::append_extended_json(out, map_scalars(document, [&](const Value& value) -> Value {
                                   const auto* const vector = value.as<Value::Vector>();
                                   if (vector == nullptr)
                                     return value.is<float>() ? widen(*value.as<float>()) : value;
                                   return columnar::FloatSpan(std::span(*vector)).elements();
                                 }));
  return out;
}

bool has_extended_fields(const Call& call) {
  return call.flag(kTypedValues) && !call.presets().passes_values;
}

Result<Parameters> typed_parameters(const Call& call, Parameters parameters) {
  if (!has_extended_fields(call)) return parameters;
  for (auto& [name, value] : parameters) {
    Result<Value> decoded = columnar::from_extended_json(value);
    if (!decoded) return decoded.error().with("parameter", name);
    value = *std::move(decoded);
  }
  return parameters;
}

void append_typed_row(std::string& out, const Value::List& row) {
  out += "{\"values\":";
  columnar::append_json_array(out, row, append_typed);
  out += '}';
}

void append_column_types(std::string& out, const engine::StaticTypes& types) {
  if (types.empty()) return;
  Value::List names;
  for (std::optional<columnar::PropertyType> type : types) {
    if (type) type->nullable = false;
    names.emplace_back(type ? columnar::to_string(*type) : std::string());
  }
  out += ",\"column_types\":";
  columnar::append_json(out, std::move(names));
}

shape::Field column_types_field() {
  return shape::list(
      shape::text("column_types", "With typed_values: the types that do not depend on the rows"));
}

std::string with_typed_rows(const Value::Object& body, const engine::TypedResult& rows) {
  const QueryResult& result = rows.result;
  std::string out = json::to_text(body);
  out.pop_back();
  out.append(",\"row_count\":").append(std::to_string(result.rows.size()));
  out.append(",\"columns\":").append(json::to_text(text_list(result.columns)));
  append_column_types(out, rows.types);
  out += ",\"rows\":";
  columnar::append_json_array(out, result.rows, append_typed_row);
  return out + "}\n";
}

Result<engine::TypedResult> parse_typed_rows(std::string_view json) {
  const Error malformed(ErrorCode::parse_error, "the response does not hold columns and rows");
  BRAID_ASSIGN(const Value document, json::parse(json));
  const auto* const body = document.as<Value::Object>();
  if (body == nullptr) return malformed;
  engine::TypedResult rows;
  for (const Value& type : json::member<Value::List>(*body, "column_types"))
    rows.types.push_back(parse_column_type(type));
  for (const Value& warning : json::member<Value::List>(*body, "warnings")) {
    if (const auto* const text = warning.as<std::string>())
      rows.warnings.push_back(Warning::received(*text));
  }
  QueryResult& result = rows.result;
  for (const Value& name : json::member<Value::List>(*body, "columns")) {
    if (!name.is<std::string>()) return malformed;
    result.columns.push_back(*name.as<std::string>());
  }
  for (const Value& row : json::member<Value::List>(*body, "rows")) {
    if (!row.is<Value::Object>()) return malformed;
    const auto& cells = json::member<Value::List>(*row.as<Value::Object>(), "values");
    if (cells.size() != result.columns.size()) return malformed;
    BRAID_ASSIGN(result.rows.emplace_back(), decode_typed_list(cells));
  }
  return rows;
}

}  // namespace braid::api
