// SPDX-License-Identifier: Apache-2.0
// Runs the POST routes of the HTTP API on an open graph, without a socket or a server's limits.
// Layer: capi. Threads: any.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "braid/graph.h"

namespace braid::capi {

struct RouteRequest {
  /// Below /graphs/NAME/, such as "search" or "commands/branch/create".
  std::string path;
  Value::Object fields = {};
  LoadSource body = {};
};

struct RouteResponse {
  int status = 0;
  std::string media_type = {};
  std::string body = {};
  std::vector<std::string> notices = {};
};

class LocalRoutes {
 public:
  static std::unique_ptr<LocalRoutes> of(const Graph& graph, const std::string& location);
  virtual ~LocalRoutes() = default;

  /// The branch and the snapshot are defaults for routes that have these fields.
  virtual Result<RouteResponse> call(RouteRequest request, const MutateOptions& options,
                                     const std::string& snapshot) = 0;
};

/// The error as the HTTP API reports it.
std::string error_json(const Error& error);

}  // namespace braid::capi
