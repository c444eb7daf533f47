// SPDX-License-Identifier: Apache-2.0
// What revision 2026-07-28 of MCP asks of a request. It has no handshake: each request states its
// version in `_meta`, and over HTTP repeats parts of itself in headers.
// Layer: routes. Threads: pure; any thread.
#pragma once

#include <string>
#include <string_view>

#include "braid/value.h"
#include "server/http/exchange.h"

namespace braid::routes::mcp {

/// Newest first. All but the first begin with `initialize`.
inline constexpr const char* kProtocolVersions[] = {"2026-07-28", "2025-11-25", "2025-06-18",
                                                    "2025-03-26", "2024-11-05"};
bool has_handshake(std::string_view version);
Value::List protocol_versions();

/// Whether the message, or one in this batch, is not of a revision with a handshake.
bool is_stateless(const Value& message, const net::Headers& headers = {});
/// The JSON-RPC error for a stateless message with a wrong version, `_meta` or header; else null.
Value check_stateless(const Value::Object& message, const net::Headers& headers);

/// The headers with which a message from the standard input goes to POST /mcp.
net::Headers mirrored_headers(const Value& message);
/// Whether `line` is a stateless request, and `later` the notification that cancels it.
bool is_cancelled_by(std::string_view line, std::string_view later);

}  // namespace braid::routes::mcp
