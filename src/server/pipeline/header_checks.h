// SPDX-License-Identifier: Apache-2.0
// The headers that every route understands.
// Layer: pipeline. Threads: pure; any thread.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "braid/graph_types.h"
#include "server/http/exchange.h"

namespace braid::server {

inline constexpr std::string_view kOmnigraphHeader = "omnigraph-http-api";
inline constexpr std::string_view kOmnigraphVersion = "0.14";

/// Keeps web pages from using a browser's access to the server. Host must be a loopback name or
/// one of `allowed_hosts`, unless `allows_any_host`. Origin must be the server itself.
Status check_host_and_origin(const net::Headers& headers,
                             const std::vector<std::string>& allowed_hosts, bool allows_any_host);
/// The scheme and host by which the client reached the server, fit for a header or a document.
Result<std::string> origin_of(const net::RequestHead& request);
Status check_api_version(const net::Headers& headers);
Status check_asserted_actor(const net::Headers& headers, const std::string& actor);
/// The key, the purpose, the preconditions and the fence.
Result<WriteOptions> parse_write_headers(const net::Headers& headers);

}  // namespace braid::server
