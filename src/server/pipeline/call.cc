// SPDX-License-Identifier: Apache-2.0
#include "server/pipeline/call.h"

#include <fmt/format.h>

#include "formats/json/json.h"
#include "server/pipeline/error_response.h"

namespace braid::server {
namespace {

std::string cursor_binding(const Call& call, std::string_view query) {
  return fmt::format("{}\n{}\n{}", call.served().name, call.policy_version(), query);
}

}  // namespace

const Value* Call::field(std::string_view name) const { return json::find(fields(), name); }

std::string Call::text(std::string_view name, std::string_view fallback) const {
  const Value* const value = field(name);
  const auto* const given = value == nullptr ? nullptr : value->as<std::string>();
  return given == nullptr ? std::string(fallback) : *given;
}

std::vector<std::string> Call::texts(std::string_view name) const {
  std::vector<std::string> all;
  const Value* const value = field(name);
  if (value == nullptr) return all;
  if (const auto* const one = value->as<std::string>()) all.push_back(*one);
  if (const auto* const items = value->as<Value::List>()) {
    for (const Value& item : *items) {
      if (const auto* const given = item.as<std::string>()) all.push_back(*given);
    }
  }
  return all;
}

std::optional<std::int64_t> Call::integer(std::string_view name) const {
  const Value* const value = field(name);
  if (value == nullptr) return std::nullopt;
  if (const auto* const number = value->as<std::int64_t>()) return *number;
  if (const auto* const number = value->as<std::int32_t>()) return *number;
  if (const auto* const number = value->as<std::uint32_t>()) return *number;
  if (const auto* const number = value->as<std::uint64_t>())
    return static_cast<std::int64_t>(*number);
  return std::nullopt;
}

bool Call::flag(std::string_view name) const {
  const Value* const value = field(name);
  return value != nullptr && *value == Value(true);
}

const std::string* Call::header(std::string_view name) {
  return net::find_header(exchange().head().headers, name);
}

Status Call::reply(const Value& body, int status) {
  static const net::Headers kHeaders = {{"Content-Type", "application/json"}};
  return exchange().send(status, kHeaders, json::to_text(body) + '\n');
}

Status Call::reply_error(const Error& error, const Value::Object& members) {
  ErrorResponse response = error_response(report(error), is_omnigraph());
  for (std::size_t i = 0; i < members.names.size(); ++i) {
    json::set(response.body, members.names[i], members.values[i]);
  }
  return exchange().send(response.status, response.headers,
                         json::to_text(std::move(response.body)) + '\n');
}

std::string Call::seal_cursor(std::string_view query, std::string_view cursor) const {
  return identity::seal_cursor(served().cursor_secret, identity(), cursor_binding(*this, query),
                               cursor);
}

Result<std::string> Call::open_cursor(std::string_view query, std::string_view sealed) const {
  return identity::open_cursor(served().cursor_secret, identity(), cursor_binding(*this, query),
                               sealed);
}

}  // namespace braid::server
