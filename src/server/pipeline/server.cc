// SPDX-License-Identifier: Apache-2.0
#include "server/pipeline/server.h"

#include <memory>
#include <utility>

#include "base/env/cache_pool.h"
#include "base/util/error_reason.h"
#include "server/cluster/shared_graph.h"
#include "server/http/http_server.h"
#include "server/http/process.h"
#include "server/pipeline/policy_watch.h"
#include "server/pipeline/transaction_recovery.h"

namespace braid::server {
namespace {

Status check_exposure(const ServerOptions& options, const std::string& given,
                      const net::Address& address) {
  if (address.is_loopback()) return Unit{};
  const std::string cause = given + " is not a loopback address, so it needs ";
  if (options.pipeline.authenticator == nullptr) {
    return Error(ErrorCode::bad_request, cause + "authentication")
        .with("remedy", "add --identities FILE and --policy FILE");
  }
  if (options.certificate_file.empty() && !options.allows_plain_http) {
    return Error(ErrorCode::bad_request, cause + "TLS")
        .with("remedy", "add --tls-cert and --tls-key, or --no-tls if a proxy provides TLS");
  }
  return Unit{};
}

Result<net::TlsContext> tls_of(const ServerOptions& options) {
  if (options.certificate_file.empty()) return net::TlsContext();
  return net::load_tls(options.certificate_file, options.key_file);
}

/// Keeps the host as it was given, because a certificate may name it.
std::string reachable_address(const std::string& given, const net::Address& bound) {
  const std::string numeric = bound.to_string();
  const bool is_wildcard = numeric.starts_with("0.0.0.0:") || numeric.starts_with("[::]:");
  return (is_wildcard ? net::machine_name() : given.substr(0, given.rfind(':'))) +
         numeric.substr(numeric.rfind(':'));
}

/// Binds the port before the graphs are opened, because shared storage lists its address.
class BoltListener {
 public:
  Status listen(ServerOptions& options, net::HttpServer& http, const net::TlsContext& tls) {
    const std::string& given = options.bolt.listen;
    if (given.empty()) return Unit{};
    BRAID_ASSIGN(net::Address address, net::Address::resolve(given));
    BRAID_TRY(check_exposure(options, given, address));
    const auto accept = [this](net::Transport transport, net::RequestHead origin) {
      return protocol_(std::move(transport), std::move(origin));
    };
    if (const Status bound = http.listen(address, tls, accept); !bound) {
      return base::without_detail(bound.error(), "remedy")
          .with("remedy", "choose another address or port with --bolt");
    }
    bound_ = address.to_string();
    advertised_ = reachable_address(given, address);
    const auto named = net::Origin::parse(options.cluster.open.storage.advertised_address);
    if (named && !address.is_loopback()) {
      advertised_ = named->host_and_port.substr(0, named->host_and_port.rfind(':')) +
                    bound_.substr(bound_.rfind(':'));
    }
    options.cluster.bolt_address = advertised_;
    return Unit{};
  }

  Status open(const BoltOptions& options, Pipeline& pipeline, EventLog& events) {
    if (bound_.empty()) return Unit{};
    BRAID_ASSIGN(protocol_, options.open(pipeline, bound_, advertised_));
    events.add("info", "listening_bolt", bound_);
    return Unit{};
  }

 private:
  net::Protocol protocol_;
  std::string bound_;
  std::string advertised_;
};

Result<std::unique_ptr<cluster::Cluster>> open_cluster(cluster::ClusterOptions options,
                                                       net::HttpServer& http, EventLog& events) {
  // The graph's lock is held by then, so an existing socket is stale.
  options.on_open = [&, has_lock = !options.open.read_only](const std::string& path) -> Status {
    if (!has_lock) return Unit{};
    const Status added = http.add_socket(socket_path_of(path));
    if (!added) events.add("warning", "no_local_socket", added.error().message());
    return Unit{};
  };
  options.on_close = [&](const std::string& path) { http.remove_socket(socket_path_of(path)); };
  options.on_event = [&](std::string_view level, std::string_view event, std::string_view message) {
    events.add(level, event, message);
  };
  BRAID_ASSIGN(auto graphs, cluster::Cluster::open(std::move(options)));
  for (const cluster::GraphStatus& graph : graphs->statuses()) {
    if (graph.failure)
      events.add("error", "graph_blocked", graph.name + ": " + to_string(*graph.failure));
  }
  return graphs;
}

/// For a server that is stopping. Releases its leases when the running writes have ended, so that
/// a long read does not keep the other servers from writing.
std::unique_ptr<env::Job> start_handover(Pipeline& pipeline) {
  for (const auto& graph : pipeline.cluster().graphs()) {
    if (graph->shared != nullptr) graph->shared->stop_promoting();
  }
  auto job = env::real_env().workers.start("handover", [&pipeline, is_first = true]() mutable {
    const auto writes = pipeline.admission().running()[static_cast<std::size_t>(Lane::kWrite)];
    if (std::exchange(is_first, false) || writes > 0) return env::NextStep::after_ms(100);
    for (const auto& graph : pipeline.cluster().graphs()) {
      if (graph->shared != nullptr) graph->shared->close();
    }
    return env::NextStep::when_woken();
  });
  job->wake();
  return job;
}

void run_until_stopped(PolicyWatch& policies, EventLog& events) {
  do {
    if (net::take_hangup_signal()) policies.reload();
    env::CachePool::of_process().trim();  // Cached objects can grow after they were added.
    events.flush();
  } while (!net::wait_for_stop_signal(50));
  events.add("info", "stopping", "");
  events.flush();
}

}  // namespace

Status serve(ServerOptions options, Routes routes,
             const std::function<Status(const std::string& url)>& on_ready) {
  if (options.reloads_on_hangup) net::catch_hangup_signal();
  BRAID_ASSIGN(net::Address address, net::Address::resolve(options.listen));
  BRAID_ASSIGN(const auto authenticator,
               identity::Authenticator::open(env::real_env(), options.identities_file));
  if (options.pipeline.authenticator == nullptr) {
    options.pipeline.authenticator = authenticator.get();
  }
  BRAID_TRY(check_exposure(options, options.listen, address));
  BRAID_ASSIGN(const net::TlsContext tls, tls_of(options));

  EventLog events(*options.pipeline.clock, options.logged_requests);
  Pipeline* handler = nullptr;  // set before the first request
  net::HttpOptions http_options{
      .connections_max = options.connections_max,
      .client_timeout_ms = options.client_timeout_ms,
      .handle = [&](net::Exchange& exchange) { handler->handle(exchange); },
      .refuse = [&](net::Exchange& exchange, const Error& why) { handler->refuse(exchange, why); }};
  BRAID_ASSIGN(const auto http, net::HttpServer::create(std::move(http_options)));
  BoltListener bolt;
  BRAID_TRY(bolt.listen(options, *http, tls));
  const std::string scheme = tls ? "https://" : "http://";
  const bool is_shared = options.cluster.has_shared_graphs();
  if (is_shared) {
    BRAID_TRY(http->listen(address, tls));  // a lease includes the port
    std::string& advertised = options.cluster.open.storage.advertised_address;
    if (advertised.empty()) advertised = scheme + reachable_address(options.listen, address);
  }
  BRAID_ASSIGN(const auto graphs, open_cluster(std::move(options.cluster), *http, events));
  if (authenticator && !graphs->has_policies()) {
    events.add("warning", "no_policy", "every action is denied until a policy allows it");
  }
  options.pipeline.log = &events;
  options.pipeline.connection_count = [&] { return http->connection_count(); };
  Retention retention(*graphs, options.retention, events);
  if (options.retention.interval_ms > 0) options.pipeline.retention = &retention;
  PolicyWatch policies(*graphs, options.pipeline.authenticator, events);
  options.pipeline.policies = &policies;
  policies.start();
  Pipeline pipeline(*graphs, std::move(routes), options.pipeline);
  handler = &pipeline;

  net::catch_stop_signals();
  Status status = is_shared ? Unit{} : http->listen(address, tls);
  if (status) status = bolt.open(options.bolt, pipeline, events);
  const std::string url = scheme + address.to_string();
  events.flush();
  if (status) status = on_ready(url);
  if (status) {
    const auto recovery = start_transaction_recovery(*graphs, events);
    http->start();
    events.add("info", "listening", url);
    retention.start();
    run_until_stopped(policies, events);
  }
  auto handover = is_shared ? start_handover(pipeline) : nullptr;
  http->stop(options.pipeline.shutdown_grace_ms);
  pipeline.transactions().close();
  policies.stop();
  retention.stop();
  handover.reset();
  Status closed = graphs->close();
  if (!status) return status;
  events.add("info", "stopped", "");
  events.flush();
  return closed;
}

}  // namespace braid::server
