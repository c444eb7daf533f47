// SPDX-License-Identifier: Apache-2.0
#include "server/pipeline/shown_transactions.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "base/util/utf8.h"

namespace braid::server {
namespace {

std::vector<ServerTransaction> transactions_on(Pipeline& pipeline,
                                               const cluster::ServedGraph& graph) {
  auto open = pipeline.transactions().list(graph.tenant, graph.name);
  const std::int64_t now_ns = pipeline.options().clock->steady_ns();
  std::vector<ServerTransaction> all;
  for (const ops::RunningRequest& each :
       pipeline.admission().list(graph.tenant, graph.name, now_ns)) {
    if (each.transaction != 0 && !open.contains(each.transaction)) continue;
    if (each.transaction == 0)
      all.push_back(
          {.id = each.id, .actor = each.actor, .age_ms = each.age_ms, .metadata = each.metadata});
    ServerTransaction& owner = each.transaction == 0 ? all.back() : open[each.transaction];
    owner.request_id = each.id;
    owner.statement = each.statement.substr(0, base::utf8_end(each.statement));
    owner.may_change_domains = each.may_change_domains;
  }
  for (auto& [number, each] : open) all.push_back(std::move(each));
  for (ServerTransaction& each : all) each.actor.resize(base::utf8_end(each.actor));
  std::ranges::stable_sort(all, std::greater(), &ServerTransaction::age_ms);
  return all;
}

}  // namespace

void offer_transactions(Caller& caller, const std::shared_ptr<Permissions>& permissions,
                        Pipeline& pipeline) {
  caller.list_transactions = [permissions, &pipeline]() -> Result<std::vector<ServerTransaction>> {
    BRAID_TRY(permissions->check_policy({Action::kAdmin}));
    return transactions_on(pipeline, *permissions->graph);
  };
  // The socket has no policy, and also carries the queries of agents that may only read.
  if (permissions->is_local()) return;
  caller.terminate_transaction = [permissions, &pipeline](std::string_view id) -> Result<bool> {
    BRAID_TRY(permissions->check_policy({Action::kAdmin}));
    const cluster::ServedGraph& graph = *permissions->graph;
    return pipeline.transactions().end_listed(graph.tenant, graph.name, id) ||
           pipeline.admission().cancel(graph.tenant, graph.name, id);
  };
}

}  // namespace braid::server
