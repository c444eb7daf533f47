// SPDX-License-Identifier: Apache-2.0
#include "query/lang/graphql/response.h"

#include <array>
#include <utility>

#include "base/budget/budget.h"
#include "base/value/base64.h"
#include "base/value/value_text.h"

namespace braid::graphql {
namespace {

Value serialize(const Value& raw, const Type& type) {
  std::string text;
  if (const auto* const blob = raw.as<Blob>()) {
    columnar::append_base64(text, blob->bytes);
    return text;
  }
  if (type.name == "BigInt") {
    columnar::append_json(text, raw);
    return text;
  }
  for (const Field& member : type.fields) {
    if (raw.is<std::string>() && member.stored == *raw.as<std::string>()) return member.name;
  }
  return raw;
}

}  // namespace

Status ResponseBuilder::charge(std::string_view key, const Value& value) {
  bytes_ += sizeof(std::string) + key.size() + base::memory_of(value);
  if (bytes_ > bytes_max_) return over_limit("response_bytes", bytes_max_);
  return Unit{};
}

Result<Value> ResponseBuilder::complete(const BoundField& bound, std::string_view type,
                                        const Value& raw) {
  const auto* const items = raw.as<Value::List>();
  if (is_list(type) && items != nullptr) {
    BRAID_TRY(charge(bound.key, {}));
    Value::List out;
    out.reserve(items->size());
    for (const Value& item : *items) {
      BRAID_ASSIGN(out.emplace_back(), complete(bound, element_of(type), item));
    }
    return Value(std::move(out));
  }
  if (bound.objects.empty() || raw.is_null()) {
    BRAID_TRY(charge(bound.key, raw));
    return raw.is_null() ? raw : serialize(raw, types_.at(type));
  }
  BRAID_TRY(charge(bound.key, {}));
  const BoundObject& object =
      bound.objects[items != nullptr ? static_cast<std::size_t>(*items->front().as<std::int64_t>())
                                     : 0];
  const Value type_name(object.type->name);
  Value::Object out;
  for (const BoundField& child : object.fields) {
    out.names.push_back(child.key);
    const Value* member = &type_name;
    if (child.field->role != Role::kTypeName)
      member = items != nullptr ? &(*items)[out.names.size()]
                                : columnar::find_field(*raw.as<Value::Object>(), child.field->name);
    BRAID_ASSIGN(out.values.emplace_back(), complete(child, *member));
  }
  return Value(std::move(out));
}

Result<Value> ResponseBuilder::introspect(const BoundField& root) {
  if (root.field->name == "__schema") return describe(root, {});
  const std::string name = root.text("name");
  if (!types_.types.contains(name)) return Value();
  return describe(root, {nullptr, name});
}

Result<Value> ResponseBuilder::describe(const BoundField& bound, const Described& what) {
  BRAID_TRY(charge({}, {}));
  Value::Object out;
  for (const BoundField& child : bound.objects[0].fields) {
    out.names.push_back(child.key);
    Value& member = out.values.emplace_back();
    if (child.field->role == Role::kTypeName) {
      member = bound.objects[0].type->name;
    } else if (what.field != nullptr) {
      BRAID_ASSIGN(member, field_member(child, *what.field));
    } else {
      BRAID_ASSIGN(member,
                   what.type.empty() ? schema_member(child) : type_member(child, what.type));
    }
    BRAID_TRY(charge(child.key, child.objects.empty() ? member : Value()));
  }
  return Value(std::move(out));
}

Result<Value> ResponseBuilder::describe_all(const BoundField& bound, const Fields& fields) {
  Value::List out;
  for (const Field& field : fields) {
    BRAID_ASSIGN(out.emplace_back(), describe(bound, {&field}));
  }
  return Value(std::move(out));
}

Result<Value> ResponseBuilder::describe_all(const BoundField& bound,
                                            const std::set<std::string>& names) {
  Value::List out;
  for (const std::string& name : names) {
    BRAID_ASSIGN(out.emplace_back(), describe(bound, {nullptr, name}));
  }
  return Value(std::move(out));
}

Result<Value> ResponseBuilder::schema_member(const BoundField& bound) {
  const std::string& name = bound.field->name;
  if (name == "queryType") return describe(bound, {nullptr, "Query"});
  if (name == "mutationType") return describe(bound, {nullptr, "Mutation"});
  if (name == "directives") return describe_all(bound, types_.directives);
  if (name != "types") return Value();
  std::set<std::string> names;
  for (const auto& entry : types_.types) names.insert(entry.first);
  return describe_all(bound, names);
}

Result<Value> ResponseBuilder::type_member(const BoundField& bound, std::string_view reference) {
  using enum Type::Kind;
  constexpr std::array kKinds{"SCALAR", "OBJECT", "INTERFACE", "ENUM", "INPUT_OBJECT"};
  const std::string& name = bound.field->name;
  if (is_required(reference) || is_list(reference)) {
    if (name == "kind") return Value(is_required(reference) ? "NON_NULL" : "LIST");
    if (name != "ofType") return Value();
    return describe(
        bound, {nullptr, is_required(reference) ? nullable(reference) : element_of(reference)});
  }
  const Type& type = types_.at(reference);
  if (name == "kind") return Value(kKinds[static_cast<std::size_t>(type.kind)]);
  if (name == "name") return Value(type.name);
  if (name == "description" && !type.description.empty()) return Value(type.description);
  if (name == "interfaces" && type.is_composite()) return describe_all(bound, type.interfaces);
  if (name == "possibleTypes" && type.kind == kInterface) return describe_all(bound, type.possible);
  if ((name == "fields" && type.is_composite()) || (name == "enumValues" && type.kind == kEnum) ||
      (name == "inputFields" && type.kind == kInput))
    return describe_all(bound, type.fields);
  return Value();
}

Result<Value> ResponseBuilder::field_member(const BoundField& bound, const Field& field) {
  const std::string& name = bound.field->name;
  if (name == "name") return Value(field.name);
  if (name == "description" && !field.description.empty()) return Value(field.description);
  if (name == "type") return describe(bound, {nullptr, field.type});
  if (name == "args") return describe_all(bound, field.arguments);
  if (name == "defaultValue" && field.defaults_to_false) return Value("false");
  if (name == "isDeprecated" || name == "isRepeatable") return Value(false);
  if (name == "locations")
    return Value(Value::List(field.locations.begin(), field.locations.end()));
  return Value();
}

}  // namespace braid::graphql
