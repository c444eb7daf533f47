// SPDX-License-Identifier: Apache-2.0
// What a handler gets in a server: an api::Call with an identity, a cluster and a connection.
// Layer: pipeline. Threads: one at a time.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "engine/api/call.h"
#include "server/cluster/cluster.h"
#include "server/http/exchange.h"

namespace braid::server {

using api::Field, api::Route, api::Routes;

class Transactions;

/// A request that an adapter, such as MCP, makes for its own caller.
struct InnerRequest {
  /// Route::name.
  std::string route;
  /// With the placeholders of the path.
  Value::Object fields = {};
  net::Headers headers = {};
  std::string body = {};
  /// Beyond it, the route's writes fail with `resource_limit`.
  std::size_t response_bytes_max = std::size_t{1} << 20U;
};
struct InnerResponse {
  int status = 0;
  std::string body;
  /// Null unless the route replied with a value. `body` is then its JSON.
  Value value = {};
  bool may_have_written = false;
  /// Set if the request was refused because another server is this graph's writer.
  cluster::SharedGraph* needs_writer_of = nullptr;
};

class Call : public api::Call {
 public:
  virtual const identity::Identity& identity() const = 0;
  /// Reads are within the size limit, and the body of a signed request is already verified. The
  /// server adds its common headers to the response, and finishes it if the handler succeeds.
  virtual net::Exchange& exchange() = 0;
  /// The name and stored queries of graph().
  virtual const cluster::ServedGraph& served() const = 0;
  /// Of the policy that graph() is under; empty if there is none.
  virtual std::string_view policy_version() const = 0;
  virtual cluster::Cluster& cluster() = 0;
  /// For a request about something that the caller owns: needs one of the route's actions, on any
  /// branch or scope.
  virtual Status authorise_any() = 0;
  virtual Transactions& transactions() = 0;
  /// As in ops::RunningRequest.
  virtual void show_transaction(std::uint64_t /*number*/) {}
  virtual const Routes& routes() const = 0;
  /// Runs another route as the same identity, with that route's admission and permissions.
  virtual InnerResponse dispatch(InnerRequest request) = 0;

  const std::string& graph_name() const final { return served().name; }
  const std::string& location() const final { return served().path; }
  const std::string& actor() const final { return identity().actor; }
  bool is_local() const final { return identity().proof == identity::Identity::Proof::kLocal; }
  std::vector<std::string> other_graphs() final;
  bool is_current() final;
  /// identity::seal_cursor() for this caller, graph and policy version.
  std::string seal_cursor(std::string_view query, std::string_view cursor) const final;
  Result<std::string> open_cursor(std::string_view query, std::string_view sealed) const final;
};

}  // namespace braid::server
