// SPDX-License-Identifier: Apache-2.0
// Operations: activity list, cancel.
#include "engine/core/access/permit.h"
#include "engine/operations/call.h"
#include "engine/operations/common_fields.h"
#include "engine/operations/table.h"
#include "engine/operations/text/text.h"
#include "formats/json/json.h"

namespace braid::ops::activity_group {
namespace {

namespace need = engine::need;

constexpr Field kId = argument_field("id", "The request's id in the list");

Status run_list(Call& call) {
  BRAID_ASSIGN(const Graph graph, call.open_for_reading());
  const engine::Permit permit(graph);
  BRAID_TRY(permit.check(need::action({Action::kAdmin})));
  // The literals of a statement may be data of any branch or scope.
  BRAID_ASSIGN(const bool reads_branches, permit.allows(need::all_branches()));
  BRAID_ASSIGN(const bool reads_domains, permit.allows(need::domain_read("", "")));
  QueryResult rows{
      {"id", "actor", "tenant", "graph", "route", "age_ms", "memory_bytes", "statement"}, {}};
  for (const RunningRequest& each : call.host().running_requests()) {
    const bool is_shown =
        !each.statement.empty() && reads_branches && (reads_domains || !each.may_change_domains);
    rows.rows.push_back({each.id, well_formed(each.actor), each.tenant, each.graph, each.route,
                         each.age_ms, each.memory_bytes,
                         is_shown ? Value(well_formed(each.statement)) : Value()});
  }
  if (!call.holds_graph()) call.note("nothing_to_do", "no server is running on this graph");
  return call.reply_rows(rows);
}

Status run_cancel(Call& call) {
  BRAID_ASSIGN(const Graph graph, call.open_for_reading());
  BRAID_TRY(engine::Permit(graph).check(need::action({Action::kAdmin})));
  const std::string id = call.arguments().text(kId);
  if (call.host().cancel_request(id)) return call.reply(json::object({{"cancelled", id}}));
  return Error(ErrorCode::not_found, call.holds_graph()
                                         ? "no request with this id is running on this graph"
                                         : "no server is running on this graph")
      .with("request", id);
}

}  // namespace

void declare(Operations& table) {
  using enum Action;
  table.push_back({.name = "activity",
                   .summary = "List and cancel the requests that a server is running",
                   .examples = {"braid activity list shop.braid"}});
  table.push_back({.name = "activity list",
                   .summary = "List the requests that are running on a graph",
                   .examples = {"braid activity list shop.braid"},
                   .fields = fields(kGraph, kRowFields),
                   .access = {{kAdmin, kRead, kDomainRead}},
                   .run = run_list,
                   .not_in = kForOperators,
                   .is_urgent = true});
  table.push_back({.name = "activity cancel",
                   .summary = "Cancel a running request",
                   .examples = {"braid activity cancel shop.braid 5f0c2a9e41d7b386"},
                   .fields = fields(kGraph, kId),
                   .access = {{kAdmin}},
                   .run = run_cancel,
                   .not_in = kForOperators,
                   .is_urgent = true});
}

}  // namespace braid::ops::activity_group
