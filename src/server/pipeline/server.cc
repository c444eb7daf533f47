// SPDX-License-Identifier: Apache-2.0
#include "server/pipeline/server.h"

#include <algorithm>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "base/env/cache_pool.h"
#include "base/util/error_reason.h"
#include "server/cluster/shared_graph.h"
#include "server/http/http_server.h"
#include "server/http/process.h"
#include "server/pipeline/policy_watch.h"
#include "server/pipeline/reviewers.h"
#include "server/pipeline/startup_gate.h"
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
    if (!added && !net::wait_for_stop_signal(0))
      events.add("warning", "no_local_socket", added.error().message());
    return Unit{};
  };
  options.on_close = [&](const std::string& path) { http.remove_socket(socket_path_of(path)); };
  options.on_event = [&](std::string_view level, std::string_view event, std::string_view message) {
    events.add(level, event, message);
  };
  options.is_stopping = [] { return net::wait_for_stop_signal(0); };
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

/// Opening a graph cannot be cancelled, but may be cut off at any point, so a stop signal waits for
/// it only briefly.
std::unique_ptr<env::Job> watch_opening(net::HttpServer& http, EventLog& events,
                                        std::uint32_t grace_ms) {
  static constexpr std::uint32_t kOpeningGraceMsMax = 2'000;
  const auto step = [&http, &events, grace_ms,
                     deadline_ms = std::optional<std::int64_t>()]() mutable {
    if (!deadline_ms && net::wait_for_stop_signal(0))
      deadline_ms = net::steady_ms() + std::min(grace_ms, kOpeningGraceMsMax);
    if (deadline_ms && net::steady_ms() >= *deadline_ms) {
      events.add("info", "stopping", "");
      http.stop(net::kTickMs);
      events.add("info", "stopped", "a graph was still opening");
      events.flush();
      net::exit_at_once();
    }
    return env::NextStep::after_ms(50);
  };
  auto job = env::real_env().workers.start("opening", step);
  job->wake();
  return job;
}

/// Reads again the files that PolicyWatch does not follow. One that is invalid changes nothing.
void reload_files(const ServerOptions& options, net::HttpServer& http, Pipeline& pipeline,
                  EventLog& events) {
  std::vector<Error> failures;
  const auto check = [&failures](const char* subject, const Status& read) {
    if (!read) failures.push_back(read.error().prefixed(subject));
  };
  if (identity::Authenticator* const authenticator = options.pipeline.authenticator)
    check("the bearer tokens", authenticator->reload_tokens());
  if (const auto tls = tls_of(options)) {
    http.replace_tls(*tls);
  } else {
    check("the TLS certificate", tls.error());
  }
  check("the certificate authorities", pipeline.forwarder().reload_authorities());
  for (Error& failure : pipeline.cluster().reload()) failures.push_back(std::move(failure));
  for (const Error& failure : failures)
    events.add("error", "reload_failed",
               to_string(failure) + "; the previous version stays in use");
  if (failures.empty()) events.add("info", "reloaded", "");
}

void run_until_stopped(PolicyWatch& policies, env::Job& reloader, Pipeline& pipeline,
                       EventLog& events) {
  constexpr std::int64_t kFailuresGapMs = 1'000;
  std::int64_t failures_due_ms = 0;
  do {
    if (net::take_hangup_signal()) {
      policies.reload();
      reloader.wake();
    }
    env::CachePool::of_process().trim();  // Cached objects can grow after they were added.
    if (net::steady_ms() >= failures_due_ms) {
      pipeline.storage_watch().log_failures(pipeline.cluster(), events);
      failures_due_ms = net::steady_ms() + kFailuresGapMs;
    }
    events.flush();
  } while (!net::wait_for_stop_signal(50));
  events.add("info", "stopping", "");
  events.flush();
}

/// One run of a server, from its first listener to the closing of its graphs.
class RunningServer {
 public:
  RunningServer(ServerOptions& options, bool has_identities)
      : options_(options), has_identities_(has_identities) {}

  /// Returns once the probes are answered.
  Status listen(const net::Address& address) {
    address_ = address;
    BRAID_ASSIGN(tls_, tls_of(options_));
    net::HttpOptions http_options{
        .connections_max = options_.connections_max,
        .client_timeout_ms = options_.client_timeout_ms,
        .asks_for_peer_user =
            !options_.admits_any_user && !has_identities_ && options_.cluster.policy_file.empty(),
        .handle = [this](net::Exchange& exchange) { gate_.handle(exchange); },
        .refuse = [this](net::Exchange& exchange,
                         const Error& why) { gate_.refuse(exchange, why); }};
    BRAID_ASSIGN(http_, net::HttpServer::create(std::move(http_options)));
    BRAID_TRY(bolt_.listen(options_, *http_, tls_));
    const Status bound = http_->listen(address_, tls_);
    // The server that has a directory's lock may also have the port, so that is tried again later.
    is_listening_ = bound.ok();
    if (is_shared_) {
      BRAID_TRY(bound);  // a lease includes the port
      std::string& advertised = options_.cluster.open.storage.advertised_address;
      if (advertised.empty()) advertised = scheme() + reachable_address(options_.listen, address_);
    }
    net::catch_stop_signals();
    http_->start();
    return Unit{};
  }

  Status run(Routes routes, const std::function<Status(const std::string& url)>& on_ready) {
    auto watcher = watch_opening(*http_, events_, options_.pipeline.shutdown_grace_ms);
    auto graphs = open_cluster(std::move(options_.cluster), *http_, events_);
    watcher.reset();
    const bool is_stopped = net::wait_for_stop_signal(0);
    Status status = graphs || is_stopped ? Status(Unit{}) : graphs.error();
    if (graphs && !is_stopped) {
      status = serve_graphs(**graphs, std::move(routes), on_ready);
    } else {
      if (is_stopped) events_.add("info", "stopping", "");
      http_->stop(options_.pipeline.shutdown_grace_ms);
    }
    Status closed = graphs ? (*graphs)->close() : Unit{};
    BRAID_TRY(status);
    events_.add("info", "stopped", "");
    events_.flush();
    return closed;
  }

 private:
  std::string scheme() const { return tls_ ? "https://" : "http://"; }

  Status serve_graphs(cluster::Cluster& graphs, Routes routes,
                      const std::function<Status(const std::string& url)>& on_ready) {
    PipelineOptions settings = options_.pipeline;
    if (has_identities_ && !graphs.has_policies())
      events_.add("warning", "no_policy", "every action is denied until a policy allows it");
    settings.log = &events_;
    settings.connection_count = [this] { return http_->connection_count(); };
    Retention retention(graphs, options_.retention, events_);
    if (options_.retention.interval_ms > 0) settings.retention = &retention;
    PolicyWatch policies(graphs, settings.authenticator, events_);
    settings.policies = &policies;
    Status status = policies.start();
    Pipeline pipeline(graphs, std::move(routes), settings);
    const auto reloader = env::real_env().workers.start("reload", [&] {
      reload_files(options_, *http_, pipeline, events_);
      return env::NextStep::when_woken();
    });

    if (status && !is_listening_) status = http_->listen(address_, tls_);
    if (status) status = bolt_.open(options_.bolt, pipeline, events_);
    events_.flush();
    if (status) {
      const auto recovery = start_transaction_recovery(graphs, events_);
      gate_.open(pipeline);
      http_->start_protocols();
      const std::string url = scheme() + address_.to_string();
      status = on_ready(url);
      if (status) {
        events_.add("info", "listening", url);
        retention.start();
        const auto queues = start_merge_queues(graphs, settings.authenticator, events_);
        run_until_stopped(policies, *reloader, pipeline, events_);
      }
    }
    const auto handover = is_shared_ ? start_handover(pipeline) : nullptr;
    http_->stop(settings.shutdown_grace_ms);
    pipeline.transactions().close();
    policies.stop();
    retention.stop();
    return status;
  }

  ServerOptions& options_;
  const bool has_identities_;
  const bool is_shared_ = options_.cluster.has_shared_graphs();
  EventLog events_{*options_.pipeline.clock, options_.logged_requests};
  StartupGate gate_{options_.pipeline, options_.cluster.graphs.size()};
  net::Address address_;
  net::TlsContext tls_;
  BoltListener bolt_;
  std::unique_ptr<net::HttpServer> http_;
  bool is_listening_ = false;
};

}  // namespace

Status serve(ServerOptions options, Routes routes,
             const std::function<Status(const std::string& url)>& on_ready) {
  if (options.reloads_on_hangup) net::catch_hangup_signal();
  BRAID_ASSIGN(const net::Address address, net::Address::resolve(options.listen));
  BRAID_ASSIGN(const auto authenticator,
               identity::Authenticator::open(env::real_env(), options.identities_file));
  const bool has_identities = authenticator != nullptr && options.pipeline.authenticator == nullptr;
  if (has_identities) options.pipeline.authenticator = authenticator.get();
  BRAID_TRY(check_exposure(options, options.listen, address));
  RunningServer server(options, has_identities);
  BRAID_TRY(server.listen(address));
  return server.run(std::move(routes), on_ready);
}

}  // namespace braid::server
