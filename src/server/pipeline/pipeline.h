// SPDX-License-Identifier: Apache-2.0
// Serves a table of routes, and holds what their requests share. It needs no listener.
// Layer: pipeline. Threads: any.
#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "base/budget/memory_queue.h"
#include "server/pipeline/admission.h"
#include "server/pipeline/call.h"
#include "server/pipeline/event_log.h"
#include "server/pipeline/forwarder.h"
#include "server/pipeline/metrics.h"
#include "server/pipeline/retention.h"
#include "server/pipeline/router.h"
#include "server/pipeline/storage_watch.h"
#include "server/pipeline/transactions.h"

namespace braid::server {

class Pipeline;
class PolicyWatch;
class RouteCall;

struct PipelineOptions {
  Limits limits = {};
  /// Null: network clients are anonymous.
  identity::Authenticator* authenticator = nullptr;
  std::vector<std::string> allowed_hosts = {};
  /// May be null.
  EventLog* log = nullptr;
  /// These two are only reported.
  std::uint32_t shutdown_grace_ms = 10'000;
  std::function<std::size_t()> connection_count = {};
  const env::Clock* clock = &env::real_env().clock;
  /// These two may be null.
  Retention* retention = nullptr;
  const PolicyWatch* policies = nullptr;
  /// Makes the call for a request in another dialect of the API, and returns null for the others.
  std::unique_ptr<RouteCall> (*adapt)(Pipeline& pipeline, net::Exchange& exchange) = nullptr;
  /// As in ServerDescription.
  bool has_single_component = false;
};

class Pipeline {
 public:
  /// Serves complete_routes(table). `graphs` and what `settings` points to must outlive it.
  Pipeline(cluster::Cluster& graphs, Routes table, PipelineOptions settings = {});

  void handle(net::Exchange& exchange);
  /// Answers a request that could not be parsed.
  void refuse(net::Exchange& exchange, const Error& error);
  /// `denied` if the client must be the server's own user, and is not known to be.
  Status check_peer(const net::RequestHead& head) const;
  /// Runs a route for an identity that the caller has verified. Proof::kLocal is exempt from
  /// policies and limits. `outer` is the request on whose behalf this one is made, if any.
  InnerResponse dispatch(const identity::Identity& who, InnerRequest request,
                         const Cancellation& cancellation = {},
                         const net::RequestHead* outer = nullptr);

  cluster::Cluster& cluster() const { return cluster_; }
  const PipelineOptions& options() const { return options_; }
  const Routes& routes() const { return routes_; }
  const Router& router() const { return router_; }
  const std::string& openapi_text() const { return openapi_text_; }
  Admission& admission() { return admission_; }
  Transactions& transactions() { return transactions_; }
  Forwarder& forwarder() { return forwarder_; }
  const std::shared_ptr<MemoryPool>& memory() const { return memory_; }
  const std::shared_ptr<base::MemoryQueue>& memory_queue() const { return memory_queue_; }
  StorageWatch& storage_watch() { return storage_watch_; }
  /// A request's time does not count before this, while the graphs were opening.
  std::int64_t started_ns() const { return started_ns_; }
  const Metrics& metrics() const { return metrics_; }
  void record(const RequestRecord& request);

 private:
  std::unique_ptr<RouteCall> call_for(net::Exchange& exchange);

  cluster::Cluster& cluster_;
  const PipelineOptions options_;
  const Routes routes_;
  const Router router_;
  const std::string openapi_text_;
  Admission admission_;
  std::shared_ptr<MemoryPool> memory_;
  const std::shared_ptr<base::MemoryQueue> memory_queue_ =
      std::make_shared<base::MemoryQueue>(memory_, env::real_env().clock);
  const std::int64_t started_ns_ = options_.clock->steady_ns();
  StorageWatch storage_watch_{*options_.clock};
  Metrics metrics_;
  Forwarder forwarder_{cluster_};
  Transactions transactions_{cluster_, options_.limits, *options_.clock};
};

/// Adds the server's own routes, and declares each placeholder as a required field. Without a
/// pipeline, the result can be described but not run.
Routes complete_routes(Routes table, Pipeline* pipeline = nullptr);

/// The local socket of a graph directory.
std::string socket_path_of(const std::string& graph_path);

/// Whether it asks for /healthz or /readyz, which answer anyone.
bool is_probe_request(const net::RequestHead& head);

/// The body of /healthz.
Value::Object health_body();

/// Only the handlers use `pipeline`.
Routes service_routes(Pipeline* pipeline);

}  // namespace braid::server
