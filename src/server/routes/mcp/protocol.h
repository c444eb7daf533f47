// SPDX-License-Identifier: Apache-2.0
// The Model Context Protocol over stateless streamable HTTP (docs/user/mcp.md).
// Layer: routes. Threads: any.
#pragma once

#include <cstddef>
#include <string_view>

#include "server/pipeline/call.h"

namespace braid::api::mcp {

inline constexpr std::size_t kMessageBytesMax = std::size_t{1} << 20U;

/// POST /mcp.
server::Route protocol_route();

/// The JSON-RPC response that reports this error.
Value error_response(const Value& id, const Error& error);
Error message_too_large();

}  // namespace braid::api::mcp
