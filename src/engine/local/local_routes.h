// SPDX-License-Identifier: Apache-2.0
// Calls the endpoints of engine/api on an open graph, without a server's policy or limits.
// Layer: local. Threads: any.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "braid/graph.h"
#include "engine/api/call.h"
#include "engine/local/options.h"
#include "engine/statements/result_types.h"

namespace braid::local {

struct RouteResponse;

struct RouteRequest {
  /// Below /graphs/NAME/, such as "search" or "commands/branch/create". It may follow a method and
  /// a space; otherwise POST takes precedence over GET.
  std::string path;
  Value::Object fields = {};
  LoadSource body = {};
  /// Whether fields and results keep their types. Otherwise both are those of JSON over HTTP.
  bool passes_values = false;
  /// Whether messages have references, with api::own_marker().
  bool wants_references = false;
  /// Set if the request comes from another process, which gets only what a server would run.
  std::optional<api::Headers> guest_headers = {};
  /// Takes the body so far, of a response in frames.
  std::function<Status(RouteResponse&)> flush = {};
  /// If there are any, the body and the response are frames, and the command reads these in place.
  std::vector<LoadSource> inputs = {};
  /// Makes a load a step of this transaction. Other routes are then refused.
  std::optional<ops::LoadStaging> staging = {};
  /// See ops::Host.
  std::function<Result<Graph>(const std::string& schema)> replace_graph = {};
  /// Takes each line of progress, on any thread. An empty line removes the last one.
  std::function<void(std::string_view)> show_progress = {};
};

struct RouteResponse {
  int status = 0;
  std::string media_type = {};
  /// Null if the endpoint answered with bytes.
  Value value = {};
  /// With `passes_values`, it is empty if there is a value or there are rows.
  std::string body = {};
  /// Of a read with `passes_values` and the field `typed_values`.
  std::optional<engine::TypedResult> rows = {};
  std::vector<std::string> notices = {};
  api::Headers headers = {};
};

RouteResponse begun_response(int status, api::Headers headers);
/// Whether a holder has this route of a server.
bool is_guest_route(const api::Route& route);
/// Its RouteRequest::path, if the placeholders are among the fields.
std::string guest_path(const api::Route& route);

/// The options `branch` and `snapshot` are defaults for routes that have these fields.
Result<RouteResponse> call_route(const Graph& graph, const std::string& location,
                                 RouteRequest request, const Options& options);

/// The error as the HTTP API reports it.
std::string error_json(const Error& error);

}  // namespace braid::local
