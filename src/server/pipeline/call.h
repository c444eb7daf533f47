// SPDX-License-Identifier: Apache-2.0
// What a route's handler gets: a request that is authenticated, admitted and validated.
// Layer: pipeline. Threads: one at a time.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "server/cluster/cluster.h"
#include "server/http/exchange.h"
#include "server/pipeline/route.h"

namespace braid::server {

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
  bool may_have_written = false;
  /// Set if the request was refused because another server is this graph's writer.
  cluster::SharedGraph* needs_writer_of = nullptr;
};

class Call {
 public:
  virtual ~Call() = default;

  virtual const identity::Identity& identity() const = 0;
  /// Whether the request has OmniGraph's version header.
  virtual bool is_omnigraph() const = 0;
  /// From the path, the query string or the JSON body. Each has its declared type.
  virtual const Value::Object& fields() const = 0;
  /// Reads are within the size limit, and the body of a signed request is already verified. The
  /// server adds its common headers to the response, and finishes it if the handler succeeds.
  virtual net::Exchange& exchange() = 0;

  /// The graph that the path names, under this caller's policy and limits.
  virtual Graph& graph() = 0;
  /// Another graph of the tenant, under its own policy and row rules. It may be read-only.
  virtual Result<Graph> other_graph(std::string_view name) = 0;
  /// Its name and stored queries.
  virtual const cluster::ServedGraph& served() const = 0;
  /// Of the policy that graph() is under; empty if there is none.
  virtual std::string_view policy_version() const = 0;
  virtual cluster::Cluster& cluster() = 0;
  /// For actions that graph() does not check itself, such as `invoke_query`.
  virtual Status authorise(const ActionRequest& request) = 0;
  /// Asks the policy about any action, without performing it.
  virtual bool is_allowed(const ActionRequest& request) = 0;
  /// For a route that is admitted as a read, and finds that this request writes.
  /// After a failure, the handler must end without an effect: the request may be forwarded.
  virtual Status admit_write() = 0;
  /// The actor, the field `branch`, and the headers Idempotency-Key, Braid-If-Commit,
  /// Braid-If-Version, Braid-Fence and Braid-Purpose.
  virtual Result<WriteOptions> write_options() const = 0;

  virtual const Routes& routes() const = 0;
  /// Runs another route as the same identity, with that route's admission and permissions.
  virtual InnerResponse dispatch(InnerRequest request) = 0;
  /// For an error that the handler sends in its own format: logs it with the request, and returns
  /// it without what this client must not see.
  virtual Error report(const Error& error) = 0;

  /// Null if the field is absent or null.
  const Value* field(std::string_view name) const;
  std::string text(std::string_view name, std::string_view fallback = {}) const;
  std::vector<std::string> texts(std::string_view name) const;
  std::optional<std::int64_t> integer(std::string_view name) const;
  bool flag(std::string_view name) const;
  /// `name` is in lower case.
  const std::string* header(std::string_view name);
  /// Sends a JSON response.
  Status reply(const Value& body, int status = 200);
  /// Sends an error response with these members added. Returning the error sends it without any.
  Status reply_error(const Error& error, const Value::Object& members);
  /// identity::seal_cursor() for this caller, graph and policy version.
  std::string seal_cursor(std::string_view query, std::string_view cursor) const;
  Result<std::string> open_cursor(std::string_view query, std::string_view sealed) const;
};

}  // namespace braid::server
