// SPDX-License-Identifier: Apache-2.0
// Errors as HTTP responses. net::http_error() makes one with a specific status, such as 415.
// Layer: pipeline. Threads: pure; any thread.
#pragma once

#include <string>
#include <vector>

#include "server/http/exchange.h"
#include "server/pipeline/route.h"

namespace braid::server {

struct ErrorResponse {
  int status = 0;
  net::Headers headers = {};
  Value::Object body = {};
};

ErrorResponse error_response(const Error& error, bool is_omnigraph);
/// The members of its body.
std::vector<Field> error_fields();

/// Sets the `code` that an OmniGraph client gets instead of the one for the status.
Error with_omnigraph_code(const Error& error, std::string code);

/// Whether the error concerns the server's files or state, so that its text is for the operator.
bool is_server_fault(const Error& error);
/// Whether it says that this server has lost the lease of a graph in shared storage.
bool is_deposed(const Error& error);
/// The error as a network client may see it. `graph_path` may be empty.
Error without_server_paths(const Error& error, const std::string& graph_path);

/// Replaces each byte that is not UTF-8 by `?`.
std::string valid_utf8(std::string text);

}  // namespace braid::server
