// SPDX-License-Identifier: Apache-2.0
#include "server/pipeline/fields.h"

#include <algorithm>
#include <cmath>
#include <cstdint>
#include <map>
#include <utility>

#include <fmt/format.h>

#include "base/util/similar_name.h"
#include "formats/json/json.h"
#include "server/http/text.h"

namespace braid::server {
namespace {

Error field_error(const std::string& name, std::string_view problem) {
  const std::string shown = name.substr(0, 200);
  return Error(ErrorCode::bad_request, fmt::format("the field \"{}\" {}", shown, problem))
      .with("field", shown);
}

Error unknown_field(const std::vector<Field>& declared, const std::string& prefix,
                    const std::string& name) {
  std::vector<std::string_view> names;
  names.reserve(declared.size());
  for (const Field& field : declared) names.push_back(field.name);
  std::string remedy = base::did_you_mean(name, names, std::identity());
  if (names.empty()) remedy = "this route takes no fields";
  if (remedy.empty()) remedy = fmt::format("the fields are: {}", fmt::join(names, ", "));
  return field_error(prefix + name, "is unknown").with("remedy", remedy);
}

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

/// A text that does not fit stays a string, for check_value() to report.
Value from_url_text(Field::Type type, const std::string& text) {
  if (type == Field::Type::kBoolean) {
    if (text.empty() || text == "true" || text == "1") return true;
    if (text == "false" || text == "0") return false;
  } else if (type == Field::Type::kInteger) {
    if (const auto number = net::parse_number<std::int64_t>(text)) return *number;
  } else if (type == Field::Type::kNumber) {
    const auto number = net::parse_number<double>(text);
    if (number && std::isfinite(*number)) return *number;
  } else if (type == Field::Type::kObject) {
    if (auto parsed = json::parse(text)) return *std::move(parsed);
  }
  return text;
}

Status add_url_fields(const Route& route, const UrlParameters& parameters, Value::Object& fields) {
  std::map<std::string_view, Value::List> lists;
  for (const auto& [name, text] : parameters) {
    const Field* const field = find_field(route.request, name);
    if (field == nullptr) return unknown_field(route.request, "", name);
    if (json::find(fields, name) != nullptr) return field_error(name, "is given twice");
    if (field->is_list) {
      lists[name].push_back(from_url_text(field->type, text));
    } else {
      json::set(fields, name, from_url_text(field->type, text));
    }
  }
  for (auto& [name, items] : lists) json::set(fields, name, std::move(items));
  return Unit{};
}

}  // namespace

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

Result<Value::Object> parse_fields(const Match& match, std::string_view body) {
  const Route& route = *match.route;
  if (has_json_body(route) && !match.query.empty()) {
    return field_error(match.query.front().first,
                       "is in the URL, but this route takes a JSON body");
  }
  Value::Object fields;
  if (!body.empty()) {
    const Result<Value> parsed = json::parse(body);
    if (!parsed) return parsed.error().prefixed("the request body");
    const auto* const members = parsed->as<Value::Object>();
    if (members == nullptr) {
      return Error(ErrorCode::bad_request, "the request body must be a JSON object");
    }
    fields = *members;
  }
  BRAID_TRY(add_url_fields(route, match.placeholders, fields));
  BRAID_TRY(add_url_fields(route, match.query, fields));
  return fields;
}

Status check_fields(const Route& route, const Value::Object& fields) {
  return check_members(route.request, fields, "");
}

}  // namespace braid::server
