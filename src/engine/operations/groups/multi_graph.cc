// SPDX-License-Identifier: Apache-2.0
// Operations: transaction list, settle.
#include "engine/operations/groups/multi_graph.h"

#include "engine/core/handles.h"
#include "engine/operations/call.h"
#include "engine/operations/common_fields.h"
#include "engine/operations/table.h"
#include "formats/json/json.h"

namespace braid::ops {

Value::Object ended_value(const std::optional<multi_graph::TransactionInfo>& info) {
  return json::object({{"transaction", info ? Value(info->transaction) : Value()},
                       {"state", info ? Value(info->state) : Value()},
                       {"applied", info ? Value(info->is_applied) : Value()}});
}

namespace multi_graph_group {
namespace {

constexpr Field kTransaction =
    argument_field("transaction", "The id from <@transaction list>"_refs);

Status run_list(Call& call) {
  BRAID_ASSIGN(const Graph graph, call.open_for_reading());
  BRAID_ASSIGN(const auto info, multi_graph::unfinished(graph));
  QueryResult result;
  result.columns = {"transaction", "state", "applied", "branch", "prepared", "graphs", "graph_ids"};
  if (info) {
    Value::List names;
    Value::List ids;
    for (const auto& member : info->members) {
      names.emplace_back(member.name);
      ids.emplace_back(member.graph_id);
    }
    result.rows.push_back({info->transaction, info->state, info->is_applied, info->branch,
                           DateTime{info->prepared_ms}, names, ids});
  }
  return call.reply_rows(result);
}

Status run_settle(Call& call) {
  const Arguments& arguments = call.arguments();
  BRAID_TRY(call.confirm(
      "this graph keeps its present rows, so the transaction may stay partly applied"));
  return call.write_graph([&](Graph& graph) -> Status {
    BRAID_ASSIGN(const auto info,
                 multi_graph::settle(graph, arguments.text(kTransaction), arguments.text(kActor)));
    if (!info)
      call.note("nothing_to_do",
                "nothing was settled: the graph has no unfinished transaction with this id");
    return call.reply(ended_value(info));
  });
}

}  // namespace

void declare(Operations& table) {
  using enum Action;
  constexpr std::string_view kExample =
      "braid transaction run --on eu.braid @debit.cypher --on us.braid @credit.cypher";
  table.push_back({.name = "transaction",
                   .summary = "Change several graphs atomically",
                   .examples = {kExample},
                   .not_in = kForOperators});
  table.push_back({.name = "transaction list",
                   .summary = "Show a graph's unfinished multi-graph transaction",
                   .examples = {"braid transaction list us.braid"},
                   .fields = fields(kGraph, kRowFields),
                   .access = {{kAdmin, kRead}},
                   .run = run_list});
  table.push_back(
      {.name = "transaction settle",
       .summary = "Release one graph from a transaction that cannot be recovered",
       .examples = {"braid transaction settle us.braid 01KDN0V7Q8Z3T5M2X9C4B6R1HW --yes"},
       .fields = fields(kGraph, kTransaction, kYes, kActor, kLockFields),
       .access = {{kAdmin}, {"apply"}},
       .run = run_settle});
}

}  // namespace multi_graph_group
}  // namespace braid::ops
