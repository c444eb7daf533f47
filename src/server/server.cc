// SPDX-License-Identifier: Apache-2.0
#include "server/server.h"

#include <memory>
#include <utility>

#include "net/http_server.h"
#include "net/process.h"
#include "server/transaction_recovery.h"

namespace braid::server {
namespace {

Status check_exposure(const ServerOptions& options, const net::Address& address) {
  if (address.is_loopback()) return Unit{};
  const std::string cause = options.listen + " is not a loopback address, so it needs ";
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

}  // namespace

Status serve(ServerOptions options, Routes routes,
             const std::function<Status(const std::string& url)>& on_ready) {
  BRAID_ASSIGN(net::Address address, net::Address::resolve(options.listen));
  BRAID_ASSIGN(const auto authenticator,
               identity::Authenticator::open(env::real_env(), options.identities_file));
  if (options.pipeline.authenticator == nullptr) {
    options.pipeline.authenticator = authenticator.get();
  }
  BRAID_TRY(check_exposure(options, address));
  net::TlsContext tls;
  if (!options.certificate_file.empty()) {
    BRAID_ASSIGN(tls, net::load_tls(options.certificate_file, options.key_file));
  }

  EventLog events(*options.pipeline.clock, options.logged_requests);
  Pipeline* handler = nullptr;  // set before the first request
  net::HttpOptions http_options{
      .connections_max = options.connections_max,
      .client_timeout_ms = options.client_timeout_ms,
      .handle = [&](net::Exchange& exchange) { handler->handle(exchange); },
      .refuse = [&](net::Exchange& exchange, const Error& why) { handler->refuse(exchange, why); }};
  BRAID_ASSIGN(const auto http, net::HttpServer::create(std::move(http_options)));
  // The graph's lock is held by then, so an existing socket is stale.
  options.cluster.on_open = [&](const std::string& path) -> Status {
    const Status added = http->add_socket(socket_path_of(path));
    if (!added) events.add("warning", "no_local_socket", added.error().message());
    return Unit{};
  };
  options.cluster.on_close = [&](const std::string& path) {
    http->remove_socket(socket_path_of(path));
  };
  BRAID_ASSIGN(const auto graphs, cluster::Cluster::open(std::move(options.cluster)));
  for (const cluster::GraphStatus& graph : graphs->statuses()) {
    if (graph.failure)
      events.add("error", "graph_blocked", graph.name + ": " + to_string(*graph.failure));
  }
  if (authenticator && !graphs->has_policies()) {
    events.add("warning", "no_policy", "every action is denied until a policy allows it");
  }
  options.pipeline.log = &events;
  options.pipeline.connection_count = [&] { return http->connection_count(); };
  Pipeline pipeline(*graphs, std::move(routes), options.pipeline);
  handler = &pipeline;

  net::catch_stop_signals();
  Status status = http->listen(address, tls);
  const std::string url = (tls ? "https://" : "http://") + address.to_string();
  if (status) status = on_ready(url);
  if (status) {
    const auto recovery = start_transaction_recovery(*graphs, events);
    http->start();
    events.add("info", "listening", url);
    do {
      events.flush();
    } while (!net::wait_for_stop_signal(50));
    events.add("info", "stopping", "");
    events.flush();
  }
  http->stop(options.pipeline.shutdown_grace_ms);
  Status closed = graphs->close();
  if (!status) return status;
  events.add("info", "stopped", "");
  events.flush();
  return closed;
}

}  // namespace braid::server
