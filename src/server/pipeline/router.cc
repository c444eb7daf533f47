// SPDX-License-Identifier: Apache-2.0
#include "server/pipeline/router.h"

#include <algorithm>
#include <cmath>
#include <cstdint>
#include <map>
#include <set>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/util/http_status.h"

namespace braid::server {
namespace {

bool is_placeholder(std::string_view segment) { return segment.starts_with('{'); }
std::string_view without_braces(std::string_view text) { return text.substr(1, text.size() - 2); }

/// URL libraries remove the segments `.` and `..` even if they are escaped. The segment `-`
/// therefore stands for the query parameter with the placeholder's name, if there is one.
Status bind_placeholder(std::string_view name, std::string_view segment, Match& match) {
  BRAID_ASSIGN(std::string value, api::percent_decode(segment, false));
  const auto given = std::find_if(match.query.begin(), match.query.end(),
                                  [&](const auto& parameter) { return parameter.first == name; });
  if (value == "-" && name != "graph" && given != match.query.end()) {
    value = std::move(given->second);
    match.query.erase(given);
  }
  match.placeholders.emplace_back(name, std::move(value));
  return Unit{};
}

/// A text that does not fit stays a string, for check_value() to report.
Value from_url_text(Field::Type type, const std::string& text) {
  if (type == Field::Type::kBoolean) {
    if (text.empty() || text == "true" || text == "1") return true;
    if (text == "false" || text == "0") return false;
  } else if (type == Field::Type::kInteger) {
    if (const auto number = base::parse_number<std::int64_t>(text)) return *number;
  } else if (type == Field::Type::kNumber) {
    const auto number = base::parse_number<double>(text);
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

Router::Router(const Routes& routes) {
  for (const Route& route : routes)
    patterns_.push_back({&route, api::split_trimmed(route.path, '/')});
  const auto rank = [](const Pattern& pattern) {
    std::string key;
    for (const std::string_view segment : pattern.segments)
      key += is_placeholder(segment) ? '3' : '2';
    return key + (pattern.route->method == "HEAD" ? '0' : '1');
  };
  std::sort(patterns_.begin(), patterns_.end(),
            [&](const Pattern& left, const Pattern& right) { return rank(left) < rank(right); });
}

Result<Match> Router::match(std::string_view method, std::string_view target) const {
  const std::size_t mark = target.find('?');
  const std::vector<std::string_view> segments = api::split_trimmed(target.substr(0, mark), '/');
  const auto fits = [](std::string_view given, std::string_view declared) {
    return is_placeholder(declared) ? !given.empty() : given == declared;
  };
  std::set<std::string_view> allowed;
  for (const auto& [route, declared] : patterns_) {
    if (!std::equal(segments.rbegin(), segments.rend(), declared.rbegin(), declared.rend(), fits)) {
      continue;
    }
    if (route->method != method && (method != "HEAD" || route->method != "GET")) {
      allowed.insert(route->method);
      continue;
    }
    Match found{.route = route};
    if (mark != std::string_view::npos) {
      BRAID_ASSIGN(found.query, api::parse_query_string(target.substr(mark + 1)));
    }
    for (auto& parameter : found.query) {
      const auto field = std::ranges::find(route->request, parameter.first, &Field::query_alias);
      if (field != route->request.end() && !parameter.first.empty()) parameter.first = field->name;
    }
    for (std::size_t i = 0; i < segments.size(); ++i) {
      if (!is_placeholder(declared[i])) continue;
      BRAID_TRY(bind_placeholder(without_braces(declared[i]), segments[i], found));
    }
    return found;
  }
  if (allowed.empty()) {
    return Error(ErrorCode::not_found, "no route has this path")
        .with("remedy", "see /openapi.json; write a / within a name as %2F");
  }
  if (allowed.contains("GET")) allowed.insert("HEAD");
  const std::string methods = fmt::format("{}", fmt::join(allowed, ", "));
  return base::http_error(405, ErrorCode::bad_request, "this path accepts only " + methods)
      .with("allow", methods);
}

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
