// SPDX-License-Identifier: Apache-2.0
// The Model Context Protocol over stateless streamable HTTP (docs/user/interfaces/mcp.md).
// Layer: routes. Threads: any.
#pragma once

#include <cstddef>
#include <string>

#include "server/pipeline/call.h"

namespace braid::routes::mcp {

inline constexpr std::size_t kMessageBytesMax = std::size_t{1} << 20U;

/// POST /mcp.
server::Route protocol_route();

/// The JSON-RPC response that reports this error.
Value error_response(const Value& id, const Error& error);
Error message_too_large();
/// A response of the route as lines for the standard output, without the last line end.
std::string lines_of(std::string body);

}  // namespace braid::routes::mcp
