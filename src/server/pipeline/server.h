// SPDX-License-Identifier: Apache-2.0
// Runs a server: listens, opens the graphs, and shuts down on SIGINT or SIGTERM.
// Layer: pipeline. Threads: the main thread.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>

#include "server/http/served_connection.h"
#include "server/pipeline/pipeline.h"

namespace braid::server {

struct BoltOptions {
  /// Empty: no port is opened.
  std::string listen = {};
  /// Called before `on_ready`, with the bound address and the one that clients are sent to.
  std::function<Result<net::Protocol>(Pipeline& pipeline, const std::string& bound,
                                      const std::string& advertised)>
      open = {};
};

struct ServerOptions {
  std::string listen;
  std::string identities_file;
  std::string certificate_file;
  std::string key_file;
  /// Allows plain HTTP and Bolt on an address other than loopback.
  bool allows_plain_http = false;
  /// Without identities or a policy, a TCP connection must otherwise come from the server's user.
  bool admits_any_user = false;
  std::size_t connections_max = 10'000;
  std::uint32_t client_timeout_ms = 10'000;
  EventLog::Requests logged_requests = EventLog::Requests::kAll;
  /// The server supplies the callbacks and pointers of these two.
  cluster::ClusterOptions cluster;
  PipelineOptions pipeline;
  RetentionPolicy retention = {};
  /// SIGHUP reads the configured files again, instead of ending the process.
  bool reloads_on_hangup = false;
  BoltOptions bolt = {};
};

/// Calls `on_ready` once the graphs are open, and returns after they are closed. If a stop signal
/// arrives while a graph takes long to open, it ends the process with status 0 instead.
Status serve(ServerOptions options, Routes routes,
             const std::function<Status(const std::string& url)>& on_ready);

}  // namespace braid::server
