// SPDX-License-Identifier: Apache-2.0
// braid serve.
#include <algorithm>
#include <limits>
#include <utility>

#include "base/env/spill_space.h"
#include "base/util/ascii.h"
#include "clients/cli/context.h"
#include "clients/cli/groups.h"
#include "clients/cli/remote/command_routes.h"
#include "clients/cli/studio/page_routes.h"
#include "engine/operations/common_fields.h"
#include "engine/operations/embedding_environment.h"
#include "engine/operations/words.h"
#include "formats/json/json.h"
#include "server/bolt/connection.h"
#include "server/http/process.h"
#include "server/omnigraph/adapter.h"
#include "server/pipeline/openapi.h"
#include "server/pipeline/server.h"

namespace braid::cli::serve_group {
namespace {

constexpr Field kGraphs{
    .name = "graphs",
    .help = "The graph directories or storage URLs, each as [[TENANT/]NAME=]PATH",
    .repeats = true,
    .is_positional = true};
constexpr Field kListen{.name = "listen",
                        .placeholder = "HOST:PORT",
                        .help = "The address; port 0 picks a free port",
                        .default_value = "127.0.0.1:8080"};
std::string check_bolt_address(std::string_view text) {
  const bool is_address = text.find_first_of("/=") == std::string_view::npos &&
                          base::parse_number<std::uint32_t>(text.substr(text.rfind(':') + 1));
  return is_address ? "" : "expected HOST:PORT or PORT";
}
constexpr Field kBolt{.name = "bolt",
                      .placeholder = "[HOST:PORT]",
                      .help = "Also serve Bolt, for Neo4j's drivers; by default at 127.0.0.1:7687",
                      .check = check_bolt_address,
                      .bare_value = "127.0.0.1:7687"};
constexpr Field kSingleComponent = ops::flag_field(
    "single_component", "Omit Braid's row from dbms.components(), for tools that expect one row");
constexpr Field kAdvertise{
    .name = "advertise",
    .placeholder = "URL",
    .help = "Where other servers reach this one; by default the listen address"};
constexpr Field kKeep =
    ops::positive_field("keep", "N", "Expire history beyond the last N commits of each branch");
constexpr Field kOlderThan =
    ops::duration_field("older_than", "Expire history older than this, such as 30d");
constexpr Field kKeepWork =
    ops::duration_field("keep_work", "Prune work items this long after they end");
constexpr Field kBackupTo{
    .name = "backup_to",
    .placeholder = "DESTINATION",
    .help = "Back up each graph to DESTINATION/TENANT/NAME before each cleanup"};
constexpr Field kCleanupInterval = ops::duration_field(
    "cleanup_interval", "Run optimize and cleanup this often; 1h with a retention option");
constexpr Field kCluster{
    .name = "cluster", .placeholder = "DIR", .help = "Serve the graphs of this cluster directory"};
constexpr Field kPolicy{
    .name = "policy", .placeholder = "FILE", .help = "Allow only what this policy allows"};
constexpr Field kIdentities{.name = "identities",
                            .placeholder = "FILE",
                            .help = "Authenticate clients with this identity file"};
constexpr Field kAnonymous{
    .name = "anonymous",
    .type = FieldType::kFlag,
    .help = "Without identities, admit every user of this machine, not only the server's own",
    .excludes = "identities"};
constexpr Field kQueries = kStoredQueries.with_help("A file or directory of stored queries");
constexpr Field kImportDirectory{
    .name = "import_dir",
    .placeholder = "DIR",
    .help = "Let LOAD CSV read the files below DIR; by default it reads none"};
constexpr Field kCertificate{.name = "tls_cert",
                             .placeholder = "FILE",
                             .help = "Serve HTTPS with this PEM certificate chain"};
constexpr Field kPrivateKey{
    .name = "tls_key", .placeholder = "FILE", .help = "The certificate's private key"};
constexpr Field kNoTls{.name = "no_tls",
                       .type = FieldType::kFlag,
                       .help = "Allow plain HTTP and Bolt on an address other than loopback",
                       .excludes = "tls_cert"};
constexpr Field kAllowHost{.name = "allow_host",
                           .placeholder = "NAME",
                           .help = "Accept this name in the Host header",
                           .repeats = true};
constexpr Field kRequestSize =
    ops::size_field("max_request_size", "The largest request body").with_default("1M");
constexpr Field kLoadSize =
    ops::size_field("max_load_size", "The largest body of a load or a blob").with_default("1G");
constexpr Field kQueryMemory = ops::size_field(
    "max_query_memory", "The memory of all running statements; by default half of the budget");
constexpr Field kTotalTempSpace =
    ops::size_field("max_temp_space", "The temporary files of all running statements")
        .with_default("32G");
constexpr Field kQueryTimeout =
    ops::seconds_field("query_timeout",
                       "The time limit of a whole request, or 0 for none; without this option, the "
                       "default limits each statement")
        .with_default("60");
constexpr Field kClientTimeout =
    ops::seconds_field("client_timeout",
                       "How long to wait for a client that stops sending or reading")
        .with_default("10");
constexpr Field kTransactionIdle =
    ops::seconds_field("transaction_idle_timeout",
                       "Roll back a transaction that gets no request for this long")
        .with_default("60");
constexpr Field kTransactionAge =
    ops::seconds_field("transaction_timeout", "Roll back a transaction that is open for this long")
        .with_default("3600");
constexpr Field kTransactionSize =
    ops::size_field("max_transaction_size", "The memory of one open transaction")
        .with_default("256M");
constexpr Field kGrace =
    ops::seconds_field("shutdown_grace", "How long requests may continue after SIGTERM")
        .with_default("10");
constexpr Field kParent =
    ops::positive_field("parent", "PID", "Stop as soon as this process is not the parent");
constexpr Field kReads =
    ops::positive_field("max_reads", "N", "Concurrent reads").with_default("256");
constexpr Field kWrites =
    ops::positive_field("max_writes", "N", "Concurrent writes").with_default("256");
constexpr Field kStreams =
    ops::positive_field("max_streams", "N", "Concurrent streams").with_default("1024");
constexpr Field kPerActor =
    ops::positive_field("max_per_actor", "N",
                        "One actor's concurrent requests of each of these kinds")
        .with_default("128");
constexpr Field kConnections =
    ops::positive_field("max_connections", "N", "Open connections").with_default("10000");
constexpr std::string_view kLogChoices[] = {"all", "errors", "none"};
constexpr Field kLog{.name = "log_requests",
                     .placeholder = "WHICH",
                     .help = "The requests to log: all, errors or none",
                     .default_value = "all",
                     .choices = kLogChoices};
constexpr Field kPrintRoutes =
    ops::flag_field("print_routes", "Print each route's actions and commit owners, and exit");
constexpr Field kPrintOpenApi{.name = "print_openapi",
                              .type = FieldType::kFlag,
                              .help = "Print the OpenAPI document and exit",
                              .excludes = "print_routes"};

server::RetentionPolicy retention_of(const Arguments& arguments) {
  constexpr std::int64_t kHourMs = 3'600'000;
  const bool has_rounds = arguments.has(kKeep) || arguments.has(kOlderThan) ||
                          arguments.has(kKeepWork) || arguments.has(kBackupTo);
  return {ops::duration_of(arguments.text(kCleanupInterval)).value_or(has_rounds ? kHourMs : 0),
          {arguments.number(kKeep), ops::duration_of(arguments.text(kOlderThan))},
          ops::duration_of(arguments.text(kKeepWork)),
          arguments.text(kBackupTo)};
}

base::MarkedText check_serve(const Arguments& arguments) {
  if (arguments.has(kCertificate) != arguments.has(kPrivateKey)) {
    return "--tls-cert and --tls-key must be given together";
  }
  for (const Field& timeout : {kClientTimeout, kTransactionIdle, kTransactionAge}) {
    if (ops::milliseconds_of(arguments, timeout) == 0U) return timeout.spelled() + " cannot be 0";
  }
  if (arguments.has(kAdvertise) && !net::Origin::parse(arguments.text(kAdvertise))) {
    return "--advertise must be http://HOST[:PORT] or https://HOST[:PORT]";
  }
  const std::int64_t interval_ms = retention_of(arguments).interval_ms;
  if (arguments.has(kCleanupInterval) &&
      (interval_ms == 0 || interval_ms > ops::duration_of("365d"))) {
    return "--cleanup-interval must be more than 0 and at most 365d";
  }
  const bool has_work = arguments.has(kGraphs) || arguments.has(kCluster) ||
                        arguments.has(kPrintRoutes) || arguments.has(kPrintOpenApi);
  return has_work ? "" : "specify at least one graph directory, or --cluster DIR";
}

server::ServerOptions server_options(const Context& context) {
  const Arguments& arguments = context.arguments();
  const auto bytes = [&](const Field& one) {
    return ops::memory_of(arguments.text(one)).value_or(0);
  };
  const auto ms = [&](const Field& one) {
    return ops::milliseconds_of(arguments, one).value_or(0);
  };
  const auto count = [&](const Field& one) { return arguments.number(one).value_or(1); };
  server::ServerOptions settings{.listen = arguments.text(kListen),
                                 .identities_file = arguments.text(kIdentities),
                                 .certificate_file = arguments.text(kCertificate),
                                 .key_file = arguments.text(kPrivateKey),
                                 .allows_plain_http = arguments.has(kNoTls),
                                 .admits_any_user = arguments.has(kAnonymous),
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
  settings.pipeline.limits.times_whole_request = arguments.has(kQueryTimeout);
  settings.pipeline.limits.transaction_idle_ms_max = ms(kTransactionIdle);
  settings.pipeline.limits.transaction_age_ms_max = ms(kTransactionAge);
  settings.pipeline.limits.transaction_bytes_max = bytes(kTransactionSize);
  using Requests = server::EventLog::Requests;
  if (arguments.text(kLog) == "errors") settings.logged_requests = Requests::kErrors;
  if (arguments.text(kLog) == "none") settings.logged_requests = Requests::kNone;
  settings.cluster.open.background_projections = true;
  settings.cluster.open.import_directory = arguments.text(kImportDirectory);
  settings.cluster.open.process_name = "braid serve";
  std::string advertised = arguments.text(kAdvertise);
  if (advertised.ends_with('/')) advertised.pop_back();
  settings.cluster.open.storage.advertised_address = std::move(advertised);
  settings.retention = retention_of(arguments);
  settings.pipeline.adapt = omnigraph::adapt;
  settings.pipeline.has_single_component = arguments.has(kSingleComponent);
  settings.reloads_on_hangup = true;
  settings.bolt.listen = arguments.text(kBolt);
  if (arguments.has(kBolt) && settings.bolt.listen.find(':') == std::string::npos)
    settings.bolt.listen.insert(0, "127.0.0.1:");
  return settings;
}

Status run_serve(Context& context) {
  server::Routes routes = served_routes();
  studio::add_page_routes(routes);
  if (context.arguments().has(kPrintRoutes)) {
    return context.reply_rows(server::route_table(server::complete_routes(std::move(routes))));
  }
  if (context.arguments().has(kPrintOpenApi)) {
    const Value document = server::openapi_document(server::complete_routes(std::move(routes)));
    return context.reply_bytes(json::to_text(document) + '\n');
  }
  if (const auto parent = context.arguments().number(kParent)) {
    constexpr std::uint64_t kIdMax = std::numeric_limits<pid_t>::max();
    net::stop_without_parent(static_cast<pid_t>(std::min(*parent, kIdMax)));
  }
  BRAID_TRY(ops::embedding_from_environment());
  if (context.arguments().has(kImportDirectory))
    BRAID_TRY(context.files().list(context.arguments().text(kImportDirectory)));
  server::ServerOptions settings = server_options(context);
  std::string bolt_url;
  settings.bolt.open = [&, timeout_ms = settings.client_timeout_ms](server::Pipeline& pipeline,
                                                                    const std::string& bound,
                                                                    const std::string& advertised) {
    bolt_url = (context.arguments().has(kCertificate) ? "bolt+s://" : "bolt://") + bound;
    return bolt::open_protocol(pipeline, advertised, timeout_ms);
  };
  const auto announce = [&](const std::string& url) -> Status {
    Value::Object urls = json::object({{"url", url}});
    if (!bolt_url.empty()) json::set(urls, "bolt", bolt_url);
    std::string text;
    for (const Value& each : urls.values) text += "listening on " + *each.as<std::string>() + "\n";
    BRAID_TRY(context.reply(urls, text));
    return context.console().flush();
  };
  env::spill_space().bytes_max =
      ops::memory_of(context.arguments().text(kTotalTempSpace)).value_or(0);
  return server::serve(std::move(settings), std::move(routes), announce);
}

}  // namespace

void declare(Commands& commands) {
  commands.push_back(
      {.name = "serve",
       .summary = "Serve graphs over HTTP and Bolt",
       .examples = {"braid serve people.braid",
                    "braid serve people.braid --identities identities.yaml --policy policy.yaml",
                    "braid serve s3://graphs/people --older-than 30d",
                    "braid serve --print-routes"},
       .fields = ops::fields(
           kGraphs, kListen, kBolt, kSingleComponent, kAdvertise, kCluster, kPolicy, kIdentities,
           kAnonymous, kQueries, kImportDirectory, kCertificate, kPrivateKey, kNoTls, kAllowHost,
           kRequestSize, kLoadSize, kQueryMemory, kTotalTempSpace, kQueryTimeout, kClientTimeout,
           kTransactionIdle, kTransactionAge, kTransactionSize, kGrace, kParent, kReads, kWrites,
           kStreams, kPerActor, kConnections, kLog, kKeep, kOlderThan, kKeepWork, kBackupTo,
           kCleanupInterval, kPrintRoutes, kPrintOpenApi, ops::kLockFields),
       .check = check_serve,
       .run = in_terminal<run_serve>});
}

}  // namespace braid::cli::serve_group
