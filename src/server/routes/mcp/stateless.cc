// SPDX-License-Identifier: Apache-2.0
#include "server/routes/mcp/stateless.h"

#include <algorithm>
#include <span>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/util/ascii.h"
#include "base/value/base64.h"
#include "engine/api/errors.h"
#include "formats/json/json.h"
#include "server/identity/text.h"

namespace braid::routes::mcp {
namespace {

using json::member;
using json::object;

constexpr const char* kVersionKey = "io.modelcontextprotocol/protocolVersion";
constexpr const char* kCapabilitiesKey = "io.modelcontextprotocol/clientCapabilities";
constexpr const char* kVersionHeader = "mcp-protocol-version";

const Value::Object& meta_of(const Value::Object& message) {
  return member<Value::Object>(member<Value::Object>(message, "params"), "_meta");
}

std::string encoded_header(std::string_view text) {
  std::string encoded = "=?base64?";
  columnar::append_base64(encoded, text);
  return encoded + "?=";
}

std::string header_for(const std::string& text) {
  const bool is_plain = !text.empty() && identity::is_printable_ascii(text) &&
                        base::trim(text) == text &&
                        !(text.starts_with("=?base64?") && text.ends_with("?="));
  return is_plain ? text : encoded_header(text);
}

/// Each header that the request needs, with the text of the body that it repeats.
net::Headers mirrored_texts(const Value::Object& request) {
  net::Headers texts;
  const auto add = [&](const char* header, const Value* value) {
    if (value != nullptr && value->is<std::string>())
      texts.emplace_back(header, *value->as<std::string>());
  };
  add(kVersionHeader, json::find(meta_of(request), kVersionKey));
  add("mcp-method", json::find(request, "method"));
  const auto& method = member<std::string>(request, "method");
  const auto& parameters = member<Value::Object>(request, "params");
  if (method == "tools/call") add("mcp-name", json::find(parameters, "name"));
  if (method == "resources/read") add("mcp-name", json::find(parameters, "uri"));
  return texts;
}

/// A gateway may have acted on the header, so a second or a different value must not pass.
Value check_mirrored(const net::Headers& headers, const std::string& name,
                     const std::string& text) {
  const std::string* const given = net::find_header(headers, name);
  if (std::ranges::count(headers, name, &net::Headers::value_type::first) == 1 &&
      (*given == header_for(text) || (name == "mcp-name" && *given == encoded_header(text)))) {
    return {};
  }
  return object({{"code", -32020},
                 {"message", fmt::format("the header {} must match the body; send it once, as {}",
                                         name, header_for(text))}});
}

}  // namespace

bool has_handshake(std::string_view version) {
  return std::ranges::count(std::span(kProtocolVersions).subspan(1), version) > 0;
}

Value::List protocol_versions() {
  return {std::begin(kProtocolVersions), std::end(kProtocolVersions)};
}

bool is_stateless(const Value& message, const net::Headers& headers) {
  for (const auto& [name, value] : headers) {
    if (name == kVersionHeader && !has_handshake(value)) return true;
  }
  if (const auto* batch = message.as<Value::List>())
    return std::ranges::any_of(*batch, [](const Value& each) { return is_stateless(each); });
  const auto* members = message.as<Value::Object>();
  if (members == nullptr) return false;
  const Value::Object& meta = meta_of(*members);
  if (json::find(meta, kVersionKey) != nullptr)
    return !has_handshake(member<std::string>(meta, kVersionKey));
  return json::find(meta, kCapabilitiesKey) != nullptr ||
         member<std::string>(*members, "method") == "server/discover";
}

Value check_stateless(const Value::Object& message, const net::Headers& headers) {
  const bool is_request = json::find(message, "id") != nullptr;
  const auto& version = member<std::string>(meta_of(message), kVersionKey);
  if (is_request && !version.empty()) {
    if (Value error = check_mirrored(headers, kVersionHeader, version); !error.is_null())
      return error;
  }
  const std::string* const header = net::find_header(headers, kVersionHeader);
  const std::string& wanted = version.empty() && header != nullptr ? *header : version;
  if (!wanted.empty() && wanted != kProtocolVersions[0] && !has_handshake(wanted)) {
    const auto data =
        object({{"supported", protocol_versions()}, {"requested", api::valid_utf8(wanted)}});
    return object({{"code", -32022},
                   {"message", fmt::format("the protocol version must be one of {}",
                                           fmt::join(kProtocolVersions, ", "))},
                   {"data", data}});
  }
  if (!is_request) return {};
  const Value* const capabilities = json::find(meta_of(message), kCapabilitiesKey);
  if (version.empty() || capabilities == nullptr || !capabilities->is<Value::Object>()) {
    return object({{"code", -32602},
                   {"message", fmt::format("params._meta needs the string {} and the object {}",
                                           kVersionKey, kCapabilitiesKey)}});
  }
  for (const auto& [name, text] : mirrored_texts(message)) {
    if (Value error = check_mirrored(headers, name, text); !error.is_null()) return error;
  }
  return {};
}

net::Headers mirrored_headers(const Value& message) {
  if (!message.is<Value::Object>() || !is_stateless(message)) return {};
  net::Headers headers = mirrored_texts(*message.as<Value::Object>());
  for (auto& header : headers) header.second = header_for(header.second);
  return headers;
}

bool is_cancelled_by(std::string_view line, std::string_view later) {
  if (later.find("requestId") == std::string_view::npos) return false;
  const auto notice = json::parse(later);
  const auto* const members = notice ? notice->as<Value::Object>() : nullptr;
  if (members == nullptr || member<std::string>(*members, "method") != "notifications/cancelled")
    return false;
  const auto request = json::parse(line);
  if (!request || !request->is<Value::Object>() || !is_stateless(*request)) return false;
  const Value* const id = json::find(*request->as<Value::Object>(), "id");
  const Value* const named = json::find(member<Value::Object>(*members, "params"), "requestId");
  return id != nullptr && named != nullptr && *id == *named;
}

}  // namespace braid::routes::mcp
