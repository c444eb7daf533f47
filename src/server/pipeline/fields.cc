// SPDX-License-Identifier: Apache-2.0
#include "server/pipeline/fields.h"

#include <cmath>
#include <cstdint>
#include <map>
#include <utility>

#include "base/util/ascii.h"
#include "formats/json/json.h"

namespace braid::server {
namespace {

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
    if (json::find(fields, name) != nullptr) return api::field_error(name, "is given twice");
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

Result<Value::Object> parse_fields(const Match& match, std::string_view body,
                                   const json::Hold& hold) {
  const Route& route = *match.route;
  if (has_json_body(route) && !match.query.empty()) {
    return api::field_error(match.query.front().first,
                            "is in the URL, but this route takes a JSON body");
  }
  Value::Object fields;
  if (!body.empty()) {
    Result<Value> parsed = json::parse(body, hold);
    if (!parsed)
      return parsed.error().span() ? parsed.error().prefixed("the request body") : parsed.error();
    if (!parsed->is<Value::Object>()) {
      return Error(ErrorCode::bad_request, "the request body must be a JSON object");
    }
    fields = json::take_object(*std::move(parsed));
  }
  BRAID_TRY(add_url_fields(route, match.placeholders, fields));
  BRAID_TRY(add_url_fields(route, match.query, fields));
  return fields;
}

}  // namespace braid::server
