// SPDX-License-Identifier: Apache-2.0
#include "clients/cli/remote/relay.h"

#include <utility>

#include "engine/admin/transfer/last_commits.h"
#include "engine/local/framed_call.h"
#include "engine/operations/common_fields.h"
#include "engine/operations/table.h"
#include "formats/json/json.h"
#include "server/pipeline/admission.h"
#include "server/pipeline/header_checks.h"

namespace braid::cli::remote {
namespace {

bool needs_write_lock(const server::Route& route) {
  const ops::Operation* const row = ops::row_named(route.operation);
  return route.admission == server::Route::Admission::kWrite || !route.commit_owners.empty() ||
         (row != nullptr && row->find(ops::kWait.name) != nullptr);
}

local::Parts relayed_options(const server::Route& route, const WriteOptions& write) {
  local::Parts options = {"actor", write.actor};
  for (const auto& [name, value] : ops::fields_of(write))
    options.insert(options.end(), {name == ops::kKey.name ? "key" : std::string(name), value});
  if (route.admission != server::Route::Admission::kStream)
    options.insert(options.end(), {"timeout_ms", std::to_string(server::Limits().time_ms_max)});
  return options;
}

Status relay_call(const server::Route& route, server::Call& call, const FindHolder& find) {
  // The holder lets a command in frames name its own actor.
  if (!local::is_guest_route(route) || !call.policy_version().empty() || local::has_frames(call) ||
      call.header(server::kOmnigraphHeader) != nullptr) {
    return Error(ErrorCode::locked, "this request cannot go through the program that has the graph")
        .with("remedy", "close the graph there, or share it with \"braid serve\"");
  }
  BRAID_TRY(call.authorise({route.actions.front()}));
  BRAID_ASSIGN(const WriteOptions write, call.write_options());
  Value::Object fields = call.fields();
  json::set(fields, "graph", "graph");
  local::GuestRequest request{local::guest_path(route), json::to_exact_text(fields),
                              relayed_options(route, write)};
  for (const char* const name : {"accept", "content-type", "if-match", "if-none-match",
                                 api::kMarkerHeader, api::kMcpHeader}) {
    if (const std::string* const value = call.header(name))
      request.headers.emplace_back(name, *value);
  }
  request.body.read = call.body().read;
  request.poll = [&]() -> Status {
    if (call.cancellation().is_cancelled()) return Error(ErrorCode::cancelled, "it was cancelled");
    return Unit{};
  };
  BRAID_ASSIGN(const auto guest, find());
  const Result<local::RouteResponse> response = guest->exchange(std::move(request));
  if (response) return call.send(response->status, response->headers, response->body);
  if (response.error().kind() != ErrorKind::kUnavailable) return response.error();
  const Error lost = Error(ErrorCode::outcome_unknown,
                           "the program that had the graph did not answer; the write may have "
                           "been committed")
                         .with("remedy",
                               "retry with the same idempotency key; without one, check "
                               "the data first");
  return write.key.empty() ? lost : lost.with("key", write.key);
}

}  // namespace

server::Routes relayed_routes(server::Routes routes, const FindHolder& find) {
  for (server::Route& route : routes) {
    if (!route.path.starts_with("/graphs/{graph}/") || route.actions.empty()) continue;
    route.handle = [own = route, find,
                    writes = needs_write_lock(route)](server::Call& call) -> Status {
      if (writes) return relay_call(own, call, find);
      // The last commits of a holder that was killed are visible only once the graph has another.
      const Result<bool> is_behind = call.served().graph.awaits_recovery();
      if (is_behind && *is_behind && !find())
        BRAID_TRY(engine::transfer::show_last_commits(call.served().graph));
      return own.handle(call);
    };
  }
  return routes;
}

}  // namespace braid::cli::remote
