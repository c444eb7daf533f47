// SPDX-License-Identifier: Apache-2.0
// Errors as HTTP responses.
// Layer: pipeline. Threads: pure; any thread.
#pragma once

#include <string>
#include <vector>

#include "engine/api/errors.h"
#include "server/http/exchange.h"

namespace braid::server {

/// The detail with the URL that WWW-Authenticate names. It must need no escaping.
inline constexpr const char* kResourceMetadataDetail = "http_resource_metadata";

struct ErrorResponse {
  int status = 0;
  net::Headers headers = {};
  Value::Object body = {};
};

ErrorResponse error_response(const Error& error, int status);

/// Whether the error concerns the server's files or state, so that its text is for the operator.
bool is_server_fault(const Error& error);
/// Whether it says that this server has lost the lease of a graph in shared storage.
bool is_deposed(const Error& error);
/// The error as a network client may see it. `graph_path` may be empty.
Error without_server_paths(const Error& error, const std::string& graph_path);

}  // namespace braid::server
