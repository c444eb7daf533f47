// SPDX-License-Identifier: Apache-2.0
#include "engine/api/fields.h"

#include <algorithm>
#include <cstdint>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/util/quoting.h"
#include "base/util/references.h"
#include "base/util/similar_name.h"
#include "engine/api/header_values.h"
#include "formats/json/json.h"

namespace braid::api {
namespace {

bool has_type(const Value& value, Field::Type type) {
  const auto* const large = value.as<std::uint64_t>();
  const bool is_integer = value.is<std::int64_t>() || value.is<std::int32_t>() ||
                          value.is<std::uint32_t>() ||
                          (large != nullptr && std::in_range<std::int64_t>(*large));
  switch (type) {
    case Field::Type::kString: return value.is<std::string>();
    case Field::Type::kInteger: return is_integer;
    case Field::Type::kNumber: return is_integer || large != nullptr || value.is<double>();
    case Field::Type::kBoolean: return value.is<bool>();
    case Field::Type::kObject: return value.is<Value::Object>();
    case Field::Type::kAny: break;
  }
  return true;
}

Status check_members(const std::vector<Field>& declared, const Value::Object& members,
                     const std::string& prefix);

Status check_value(const Field& field, const Value& value, const std::string& name) {
  if (!has_type(value, field.type)) {
    return field_error(name, fmt::format("must be of type {}", type_name(field.type)));
  }
  const auto* const text = value.as<std::string>();
  if (text != nullptr && !field.choices.empty() &&
      std::count(field.choices.begin(), field.choices.end(), *text) == 0) {
    return field_error(name, fmt::format("must be one of: {}", fmt::join(field.choices, ", ")));
  }
  const auto* const members = value.as<Value::Object>();
  if (members == nullptr || field.members.empty()) return Unit{};
  return check_members(field.members, *members, name + ".");
}

Status check_members(const std::vector<Field>& declared, const Value::Object& members,
                     const std::string& prefix) {
  for (const std::string& name : members.names) {
    if (find_field(declared, name) == nullptr) return unknown_field(declared, prefix, name);
  }
  for (const Field& field : declared) {
    const Value* const value = json::find(members, field.name);
    if (value == nullptr && (!field.is_required || field.is_nullable)) continue;
    const std::string name = prefix + field.name;
    if (value == nullptr) return field_error(name, "is missing");
    if (!field.is_list) {
      BRAID_TRY(check_value(field, *value, name));
      continue;
    }
    const auto* const items = value->as<Value::List>();
    if (items == nullptr) return field_error(name, "must be an array");
    for (std::size_t i = 0; i < items->size(); ++i) {
      BRAID_TRY(check_value(field, (*items)[i], fmt::format("{}[{}]", name, i)));
    }
  }
  return Unit{};
}

}  // namespace

Error field_error(const std::string& name, std::string_view problem) {
  const std::string shown = base::excerpt(name, 200);
  return Error(ErrorCode::bad_request, fmt::format("the field \"{}\" {}", shown, problem))
      .with("field", shown);
}

Error unknown_field(const std::vector<Field>& declared, const std::string& prefix,
                    const std::string& name) {
  std::vector<std::string_view> names;
  names.reserve(declared.size());
  for (const Field& field : declared) names.push_back(field.name);
  std::string remedy = base::did_you_mean(name, names, std::identity());
  if (names.empty()) remedy = "this <=|route> takes no fields"_refs;
  if (remedy.empty()) remedy = fmt::format("the fields are: {}", fmt::join(names, ", "));
  return field_error(prefix + name, "is unknown").with("remedy", remedy);
}

std::string_view type_name(Field::Type type) {
  constexpr std::string_view kNames[] = {"string", "integer", "number", "boolean", "object", ""};
  return kNames[static_cast<std::size_t>(type)];
}

const Field* find_field(const std::vector<Field>& fields, std::string_view name) {
  for (const Field& field : fields) {
    if (field.name == name) return &field;
  }
  return nullptr;
}

Status check_fields(const Route& route, const Value::Object& fields) {
  return check_members(route.request, fields, "");
}

Status check_declared(const Route& route, const ActionRequest& request) {
  if (request.is_probe) return Unit{};
  if (std::ranges::count(route.actions, request.action) == 0) {
    return Error(ErrorCode::denied, fmt::format("the route {} cannot perform the action {}",
                                                route.name, name_of(request.action)));
  }
  const auto& owners = route.commit_owners;
  if (!request.method.empty() && std::count(owners.begin(), owners.end(), request.method) == 0) {
    return Error(ErrorCode::denied,
                 fmt::format("the route {} cannot commit through {}", route.name, request.method));
  }
  return Unit{};
}

std::vector<std::string_view> placeholders_of(const Route& route) {
  std::vector<std::string_view> names;
  for (const std::string_view segment : split_trimmed(route.path, '/')) {
    if (segment.starts_with('{')) names.push_back(segment.substr(1, segment.size() - 2));
  }
  return names;
}

void declare_placeholders(Route& route) {
  for (const std::string_view name : placeholders_of(route)) {
    if (find_field(route.request, name) == nullptr) route.request.push_back({std::string(name)});
    for (Field& field : route.request) field.is_required |= field.name == name;
  }
}

}  // namespace braid::api
