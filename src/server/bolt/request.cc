// SPDX-License-Identifier: Apache-2.0
#include "server/bolt/request.h"

#include <algorithm>
#include <utility>

#include "base/util/error_reason.h"
#include "base/util/http_status.h"
#include "engine/operations/table.h"
#include "server/bolt/failure.h"
#include "server/cluster/shared_graph.h"
#include "server/http/served_connection.h"

namespace braid::bolt {
namespace {

api::Route route_for(const char* name, api::Route::Admission admission,
                     std::string_view operation = {}) {
  api::Route route{.name = name, .method = {}, .path = {}, .summary = {}, .admission = admission};
  if (operation.empty()) return route;
  const ops::Operation* const row = ops::row_named(operation);
  route.actions = row->access.actions;
  if (admission != api::Route::Admission::kWrite)  // a denial names the first action
    std::iter_swap(route.actions.begin(), std::ranges::find(route.actions, Action::kRead));
  route.commit_owners = row->access.commit_owners;
  if (row->access.writes()) route.commit_owners.emplace_back("apply");  // of a transaction
  return route;
}

}  // namespace

const Routes& routes() {
  using enum api::Route::Admission;
  static const Routes kRoutes = {.logon = route_for("bolt_logon", kRead),
                                 .route = route_for("bolt_route", kStream, "mutate"),
                                 .system = route_for("bolt_system", kRead),
                                 .query = route_for("bolt_query", kRead, "query"),
                                 .mutate = route_for("bolt_mutate", kWrite, "mutate"),
                                 .begin = route_for("bolt_begin", kStream, "mutate"),
                                 .commit = route_for("bolt_commit", kWrite, "mutate"),
                                 .end = route_for("bolt_end", kStream, "mutate")};
  return kRoutes;
}

Status check_has_rights(const Service& service, const identity::Identity& who) {
  server::Permissions permissions(service.pipeline.cluster());
  permissions.who = who;
  return permissions.check_any_graph();
}

Error as_missing_database(const Error& error) {
  const bool is_missing = error.kind() == ErrorKind::kNotFound || error.kind() == ErrorKind::kGone;
  if (!is_missing) return error;
  const auto in_bolt = [](const base::Reference& found, std::string& out) {
    out += found.name == "at" ? "the database name GRAPH@REVISION" : found.text;
  };
  const Error said = base::spell(error, in_bolt);
  const std::string* const remedy = said.detail("remedy");
  const Error missing = because("DatabaseNotFound", base::without_detail(said, "remedy"));
  return remedy == nullptr ? missing : missing.with("remedy", *remedy);
}

Request::Request(Service& service, const net::RequestHead& head, Cancellation cancellation)
    : RequestOrigin{{head, std::move(cancellation)}},
      RouteCall(service.pipeline, origin),
      service_(service) {}

Request::~Request() {
  if (!has_ended_) conclude(Unit{});
}

Status Request::open(const api::Route& route, Settings& settings) {
  Database& database = settings.database;
  BRAID_TRY(identify_for(database.is_system ? bolt::routes().system : route));
  BRAID_TRY(service_.pipeline.check_peer(origin.head()));
  if (settings.timeout_ms != 0) deadline_ms_ = settings.began_ms + settings.timeout_ms;
  if (database.is_system) {
    BRAID_TRY(check_has_rights(service_, identity()));
    return admit_to(nullptr);
  }
  if (database.graph.empty()) database.graph = cluster().default_graph(identity().tenant);
  if (database.graph.empty()) {
    return because("DatabaseNotFound", ErrorCode::not_found, "the server has no default graph")
        .with("remedy", "name a graph as the database");
  }
  if (database.name.empty()) {  // a routing driver sends this name from now on
    const bool is_plain =
        database.graph != "system" && database.graph.find('@') == std::string::npos;
    database.name = is_plain ? database.graph : "neo4j";
  }
  if (!database.names_branch) settings.write.branch = database.at.branch = default_branch();
  const Status admitted = admit_to(&database.graph);
  return admitted ? admitted : as_missing_database(admitted.error());
}

Status Request::check_writer() const {
  if (served().is_writer) return Unit{};
  if (served().shared != nullptr) served().shared->poll_soon();
  return because("NotALeader", ErrorCode::unavailable, "this server is not the graph's writer")
      .with("remedy", "connect with neo4j://, which finds the writer");
}

Result<Snapshot> Request::snapshot_of(const Database& database) {
  if (database.is_system) {
    BRAID_ASSIGN(const Graph empty, service_.system.as(new_caller()));
    return empty.read();
  }
  auto found = database.is_past ? graph().read(database.at) : graph().read(database.at.branch);
  if (!found) return as_missing_database(found.error());
  return found;
}

void Request::adapt_caller(Caller& caller) const {
  caller.has_bolt_results = true;
  caller.describe_server = [describe = std::move(caller.describe_server), &service = service_] {
    ServerDescription description = describe();
    description.address = service.advertised_address;
    if (description.database.empty()) description.database = "system";
    return description;
  };
  if (!deadline_ms_) return;
  const std::int64_t now_ms = net::steady_ms();
  const auto left_ms =
      static_cast<std::uint64_t>(std::max<std::int64_t>(*deadline_ms_ - now_ms, 1));
  if (caller.time_ms_max != 0 && caller.time_ms_max < left_ms) return;
  caller.time_ms_max = left_ms;
  caller.began_ns = now_ms * 1'000'000;
}

Status Request::end(const Status& outcome) {
  has_ended_ = true;
  if (outcome) {
    set_status(200);
    conclude(outcome);
    return outcome;
  }
  const Error& cause = outcome.error();
  const Error error = report(cause);
  set_status(response_to(error).status);
  conclude(outcome);
  if (server::is_deposed(cause)) return because("NotALeader", error);
  if (error.code() == ErrorCode::deadline_exceeded && deadline_ms_ &&
      net::steady_ms() >= *deadline_ms_)
    return because("TransactionTimedOutClientConfiguration", error);
  return error;
}

}  // namespace braid::bolt
