// SPDX-License-Identifier: Apache-2.0
// braid serve.
#include <utility>

#include "base/env/spill_space.h"
#include "clients/cli/context.h"
#include "clients/cli/embedding_environment.h"
#include "clients/cli/groups.h"
#include "clients/cli/options.h"
#include "clients/cli/remote/command_routes.h"
#include "clients/cli/studio/page_routes.h"
#include "clients/cli/words.h"
#include "formats/json/json.h"
#include "server/omnigraph/adapter.h"
#include "server/pipeline/openapi.h"
#include "server/pipeline/server.h"
#include "server/routes/routes.h"

namespace braid::cli::serve_group {
namespace {

constexpr Option count_option(std::string_view name, std::string_view help,
                              std::string_view fallback) {
  return {name, "N", help, fallback, check_positive_number};
}

constexpr Option kGraphs{
    .name = "GRAPHS",
    .help = "The graph directories or storage URLs, each as [[TENANT/]NAME=]PATH",
    .repeats = true};
constexpr Option kListen{"--listen", "HOST:PORT", "The address; port 0 picks a free port",
                         "127.0.0.1:8080"};
constexpr Option kAdvertise{"--advertise", "URL",
                            "Where other servers reach this one; by default the listen address"};
constexpr Option kKeep{"--keep", "N", "Expire history beyond the last N commits of each branch", "",
                       check_positive_number};
constexpr Option kOlderThan{"--older-than", "DURATION",
                            "Expire history older than this, such as 30d", "", check_duration};
constexpr Option kKeepWork{"--keep-work", "DURATION", "Prune work items this long after they end",
                           "", check_duration};
constexpr Option kBackupTo{"--backup-to", "DESTINATION",
                           "Back up each graph to DESTINATION/TENANT/NAME before each cleanup"};
constexpr Option kCleanupInterval{"--cleanup-interval", "DURATION",
                                  "Run optimize and cleanup this often; 1h with a retention option",
                                  "", check_duration};
constexpr Option kCluster{"--cluster", "DIR", "Serve the graphs of this cluster directory"};
constexpr Option kPolicy{"--policy", "FILE", "Allow only what this policy allows"};
constexpr Option kIdentities{"--identities", "FILE",
                             "Authenticate clients with this identity file"};
constexpr Option kQueries{.name = "--queries",
                          .value = "PATH",
                          .help = "A file or directory of stored queries",
                          .repeats = true};
constexpr Option kCertificate{
    .name = "--tls-cert", .value = "FILE", .help = "Serve HTTPS with this PEM certificate chain"};
constexpr Option kPrivateKey{"--tls-key", "FILE", "The certificate's private key"};
constexpr Option kNoTls{.name = "--no-tls",
                        .help = "Allow plain HTTP on an address other than loopback",
                        .excludes = "--tls-cert"};
constexpr Option kAllowHost{.name = "--allow-host",
                            .value = "NAME",
                            .help = "Accept this name in the Host header",
                            .repeats = true};
constexpr Option kRequestSize{"--max-request-size", "SIZE", "The largest request body", "1M",
                              check_memory_size};
constexpr Option kLoadSize{"--max-load-size", "SIZE", "The largest body of a load or a blob", "1G",
                           check_memory_size};
constexpr Option kQueryMemory{
    "--max-query-memory", "SIZE",
    "The memory of all running statements; by default half of the machine's", "",
    check_memory_size};
constexpr Option kTotalTempSpace{"--max-temp-space", "SIZE",
                                 "The temporary files of all running statements", "32G",
                                 check_memory_size};
constexpr Option kQueryTimeout{"--query-timeout", "SECONDS",
                               "The time limit of a statement; 0 for none", "60", check_seconds};
constexpr Option kClientTimeout{"--client-timeout", "SECONDS",
                                "How long to wait for a client that stops sending or reading", "10",
                                check_seconds};
constexpr Option kGrace{"--shutdown-grace", "SECONDS",
                        "How long requests may continue after SIGTERM", "10", check_seconds};
constexpr Option kReads = count_option("--max-reads", "Concurrent reads", "256");
constexpr Option kWrites = count_option("--max-writes", "Concurrent writes", "256");
constexpr Option kStreams = count_option("--max-streams", "Concurrent streams", "1024");
constexpr Option kPerActor = count_option(
    "--max-per-actor", "One actor's concurrent requests of each of these kinds", "128");
constexpr Option kConnections = count_option("--max-connections", "Open connections", "10000");
constexpr std::string_view kLogChoices[] = {"all", "errors", "none"};
constexpr Option kLog{.name = "--log-requests",
                      .value = "WHICH",
                      .help = "The requests to log: all, errors or none",
                      .default_value = "all",
                      .choices = kLogChoices};
constexpr Option kPrintRoutes{.name = "--print-routes",
                              .help = "Print each route's actions and commit owners, and exit"};
constexpr Option kPrintOpenApi{.name = "--print-openapi",
                               .help = "Print the OpenAPI document and exit",
                               .excludes = "--print-routes"};

server::RetentionPolicy retention_of(const Arguments& arguments) {
  constexpr std::int64_t kHourMs = 3'600'000;
  const bool has_rounds = arguments.has(kKeep) || arguments.has(kOlderThan) ||
                          arguments.has(kKeepWork) || arguments.has(kBackupTo);
  return {duration_of(arguments.text(kCleanupInterval)).value_or(has_rounds ? kHourMs : 0),
          {arguments.number(kKeep), duration_of(arguments.text(kOlderThan))},
          duration_of(arguments.text(kKeepWork)),
          arguments.text(kBackupTo)};
}

std::string check_serve(const Arguments& arguments) {
  if (arguments.has(kCertificate) != arguments.has(kPrivateKey)) {
    return "--tls-cert and --tls-key must be given together";
  }
  if (milliseconds_of(arguments, kClientTimeout) == 0U) return "--client-timeout cannot be 0";
  if (arguments.has(kAdvertise) && !net::Origin::parse(arguments.text(kAdvertise))) {
    return "--advertise must be http://HOST[:PORT] or https://HOST[:PORT]";
  }
  const std::int64_t interval_ms = retention_of(arguments).interval_ms;
  if (arguments.has(kCleanupInterval) && (interval_ms == 0 || interval_ms > duration_of("365d"))) {
    return "--cleanup-interval must be more than 0 and at most 365d";
  }
  const bool has_work = arguments.has(kGraphs) || arguments.has(kCluster) ||
                        arguments.has(kPrintRoutes) || arguments.has(kPrintOpenApi);
  return has_work ? "" : "specify at least one graph directory, or --cluster DIR";
}

server::ServerOptions server_options(const Context& context) {
  const Arguments& arguments = context.arguments();
  const auto bytes = [&](const Option& one) { return memory_of(arguments.text(one)).value_or(0); };
  const auto ms = [&](const Option& one) { return milliseconds_of(arguments, one).value_or(0); };
  const auto count = [&](const Option& one) { return arguments.number(one).value_or(1); };
  server::ServerOptions settings{.listen = arguments.text(kListen),
                                 .identities_file = arguments.text(kIdentities),
                                 .certificate_file = arguments.text(kCertificate),
                                 .key_file = arguments.text(kPrivateKey),
                                 .allows_plain_http = arguments.has(kNoTls),
                                 .connections_max = count(kConnections),
                                 .client_timeout_ms = ms(kClientTimeout),
                                 .cluster = {.graphs = arguments.texts(kGraphs),
                                             .directory = arguments.text(kCluster),
                                             .policy_file = arguments.text(kPolicy),
                                             .query_paths = arguments.texts(kQueries),
                                             .open = context.open_options()},
                                 .pipeline = {.limits = {.request_bytes_max = bytes(kRequestSize),
                                                         .load_bytes_max = bytes(kLoadSize),
                                                         .time_ms_max = ms(kQueryTimeout),
                                                         .memory_bytes_max = bytes(kQueryMemory),
                                                         .reads_max = count(kReads),
                                                         .writes_max = count(kWrites),
                                                         .streams_max = count(kStreams),
                                                         .actor_requests_max = count(kPerActor)},
                                              .allowed_hosts = arguments.texts(kAllowHost),
                                              .shutdown_grace_ms = ms(kGrace)}};
  using Requests = server::EventLog::Requests;
  if (arguments.text(kLog) == "errors") settings.logged_requests = Requests::kErrors;
  if (arguments.text(kLog) == "none") settings.logged_requests = Requests::kNone;
  settings.cluster.open.background_projections = true;
  settings.cluster.open.process_name = "braid serve";
  std::string advertised = arguments.text(kAdvertise);
  if (advertised.ends_with('/')) advertised.pop_back();
  settings.cluster.open.storage.advertised_address = std::move(advertised);
  settings.retention = retention_of(arguments);
  settings.pipeline.adapt = omnigraph::adapt;
  settings.reloads_on_hangup = true;
  return settings;
}

Result<int> run_serve(Context& context) {
  server::Routes routes = api::all_routes();
  for (server::Route& route : command_routes()) routes.push_back(std::move(route));
  studio::add_page_routes(routes);
  if (context.arguments().has(kPrintRoutes)) {
    BRAID_TRY(context.print_rows(server::route_table(server::complete_routes(std::move(routes)))));
    return 0;
  }
  if (context.arguments().has(kPrintOpenApi)) {
    const Value document = server::openapi_document(server::complete_routes(std::move(routes)));
    BRAID_TRY(context.print_bytes(json::to_text(document) + '\n'));
    return 0;
  }
  BRAID_TRY(embedding_from_environment());
  const auto announce = [&](const std::string& url) -> Status {
    BRAID_TRY(context.print_either(json::object({{"url", url}}), "listening on " + url + "\n"));
    return context.console().flush();
  };
  env::spill_space().bytes_max = memory_of(context.arguments().text(kTotalTempSpace)).value_or(0);
  BRAID_TRY(server::serve(server_options(context), std::move(routes), announce));
  return 0;
}

}  // namespace

void declare(Commands& commands) {
  commands.push_back(
      {.name = "serve",
       .summary = "Serve graphs over HTTP",
       .examples = {"braid serve people.braid",
                    "braid serve people.braid --identities identities.yaml --policy policy.yaml",
                    "braid serve s3://graphs/people --older-than 30d",
                    "braid serve --print-routes"},
       .options =
           options(kGraphs, kListen, kAdvertise, kCluster, kPolicy, kIdentities, kQueries,
                   kCertificate, kPrivateKey, kNoTls, kAllowHost, kRequestSize, kLoadSize,
                   kQueryMemory, kTotalTempSpace, kQueryTimeout, kClientTimeout, kGrace, kReads,
                   kWrites, kStreams, kPerActor, kConnections, kLog, kKeep, kOlderThan, kKeepWork,
                   kBackupTo, kCleanupInterval, kPrintRoutes, kPrintOpenApi, kLockOptions),
       .check = check_serve,
       .run = run_serve});
}

}  // namespace braid::cli::serve_group
