// SPDX-License-Identifier: Apache-2.0
#include "engine/api/result_schema.h"

#include <algorithm>
#include <string>
#include <utility>

#include "engine/operations/results/shapes.h"
#include "engine/operations/returns.h"
#include "formats/json/json.h"

namespace braid::api {
namespace result_schemas {
namespace {

namespace returns = ops::returns;
using Kind = returns::Type::Kind;

/// Empty if the shape is not shared.
std::string_view shared_name(returns::Shape shape) {
  const auto all = returns::shared_shapes();
  const auto found = std::ranges::find(all, shape, &returns::SharedShape::shape);
  return found == all.end() ? std::string_view() : found->name;
}

Value::Object spelled_out(returns::Shape shape);

Value::Object schema_of(returns::Shape shape) {
  const std::string_view name = shared_name(shape);
  if (name.empty()) return spelled_out(shape);
  return json::object({{"$ref", "#/components/schemas/" + std::string(name)}});
}

Value::Object element_schema(const returns::Member& member) {
  switch (member.type.kind) {
    case Kind::kText: return json::object({{"type", "string"}});
    case Kind::kInteger: return json::object({{"type", "integer"}});
    case Kind::kNumber: return json::object({{"type", "number"}});
    case Kind::kFlag: return json::object({{"type", "boolean"}});
    case Kind::kTime: return json::object({{"type", "string"}, {"format", "date-time"}});
    case Kind::kObject: return schema_of(member.shape);
    case Kind::kAny: break;
  }
  return {};
}

Value::Object any_of(Value::Object first, const char* second_type) {
  Value::List choices;
  choices.emplace_back(std::move(first));
  choices.emplace_back(json::object({{"type", second_type}}));
  return json::object({{"anyOf", std::move(choices)}});
}

Value::Object member_schema(const returns::Member& member) {
  Value::Object schema = element_schema(member);
  if (member.type.is_list) schema = json::object({{"type", "array"}, {"items", std::move(schema)}});
  if (member.type.is_nullable) schema = any_of(std::move(schema), "null");
  json::set(schema, "description", std::string(member.help));
  return schema;
}

struct ObjectParts {
  /// References to the shared shapes that it includes.
  Value::List included;
  Value::Object properties;
  Value::List required;

  void add(const returns::Member& entry, bool may_be_absent) {
    const bool is_optional = may_be_absent || entry.type.is_optional;
    if (!entry.name.empty()) {
      json::set(properties, entry.name, member_schema(entry));
      if (!is_optional) required.emplace_back(std::string(entry.name));
    } else if (!is_optional && !shared_name(entry.shape).empty()) {
      included.emplace_back(schema_of(entry.shape));
    } else {
      for (const returns::Member& inner : entry.shape.entries()) add(inner, is_optional);
    }
  }
};

Value::Object spelled_out(returns::Shape shape) {
  ObjectParts parts;
  for (const returns::Member& entry : shape.entries()) parts.add(entry, false);
  Value::Object own = json::object({{"type", "object"}});
  if (!parts.properties.names.empty()) json::set(own, "properties", std::move(parts.properties));
  if (!parts.required.empty()) json::set(own, "required", std::move(parts.required));
  json::set(own, "additionalProperties", true);
  if (parts.included.empty()) return own;
  parts.included.emplace_back(std::move(own));
  return json::object({{"allOf", std::move(parts.included)}});
}

Value::Object table_schema(returns::Shape row) {
  const returns::Member members[] = {
      {"columns", returns::kTexts, "The rows have these columns, in this order."},
      {"rows", returns::kObjects, "Each row has a member for each column.", row},
      returns::kOmitted};
  return spelled_out(members);
}

Value::Object result_schema(const returns::Declaration& result) {
  if (result.form == returns::Form::kRows) return table_schema(result.shape);
  if (result.form != returns::Form::kOneOrProof) return schema_of(result.shape);
  return any_of(schema_of(result.shape), "object");
}

}  // namespace
}  // namespace result_schemas

void describe_result(std::string_view operation, Value::Object& response) {
  using enum ops::returns::Form;
  const ops::returns::Declaration* const result = ops::returns::find_declaration(operation);
  if (result == nullptr) return;
  json::set(response, "description", std::string(result->help));
  if (result->form == kBytes || result->form == kNothing) return;
  Value::Object content = json::member<Value::Object>(response, "content");
  const Value media = json::object({{"schema", result_schemas::result_schema(*result)}});
  // The schema of a stream is that of one record.
  if (result->form == kRecords) json::set(content, "application/x-ndjson", media);
  if (result->form != kRecords || json::find(content, "application/json") != nullptr)
    json::set(content, "application/json", media);
  json::set(response, "content", std::move(content));
}

void add_shared_schemas(Value::Object& schemas) {
  for (const auto& [name, shape] : ops::returns::shared_shapes())
    json::set(schemas, name, result_schemas::spelled_out(shape));
}

}  // namespace braid::api
