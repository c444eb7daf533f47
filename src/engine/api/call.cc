// SPDX-License-Identifier: Apache-2.0
#include "engine/api/call.h"

#include <array>

#include <fmt/format.h>

#include "base/env/env.h"
#include "engine/api/errors.h"
#include "engine/api/query_response.h"
#include "engine/api/typed_json.h"
#include "formats/json/json.h"

namespace braid::api {

const std::string& own_marker() {
  static const std::string kOwn = fmt::format("{:016x}", env::real_env().random.u64());
  return kOwn;
}

std::string_view Call::marker() const {
  const std::string* const given = header(kMarkerHeader);
  const bool is_valid = given != nullptr && given->size() >= 16 && given->size() <= 64 &&
                        given->find_first_not_of("0123456789abcdef") == std::string::npos;
  return is_valid ? *given : std::string_view();
}

Result<std::string> Call::read_body(std::size_t bytes_max) {
  std::string bytes;
  std::array<char, std::size_t{16} << 10U> piece;
  while (bytes.size() <= bytes_max) {
    BRAID_ASSIGN(const std::size_t count, read(piece.data(), piece.size()));
    if (count == 0) break;
    if (bytes.size() >= piece.size()) BRAID_TRY(hold(count));
    bytes.append(piece.data(), count);
  }
  return bytes;
}

LoadSource Call::body() {
  return {"<body>", [this](char* out, std::size_t size) { return read(out, size); }};
}

Result<Snapshot> Call::snapshot() {
  BRAID_ASSIGN(const ReadAt at, requested_state(*this));
  return field("snapshot") == nullptr ? graph().read(at.branch) : graph().read(at);
}

Result<Graph> Call::other_graph(std::string_view name) {
  return Error(ErrorCode::not_found, "only a server has several graphs")
      .with("graph", std::string(name));
}

Status Call::reply_rows(const Read& query) {
  RowWriter writer(query);
  return send_rows(query, writer);
}

Status Call::reply_typed(Value::Object& head, const engine::TypedResult& rows) {
  return send(200, {{"Content-Type", std::string(kJsonMedia)}}, with_typed_rows(head, rows));
}

Value::Object Call::error_body(const Error& error) { return error_object(report(error)); }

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

}  // namespace braid::api
