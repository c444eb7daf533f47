// SPDX-License-Identifier: Apache-2.0
#include "engine/api/route_groups.h"

#include <algorithm>

#include "base/util/assert.h"
#include "engine/api/multi_graph_routes.h"
#include "engine/operations/table.h"

namespace braid::api {
namespace {

template <class T>
void inherit_or_narrow(std::vector<T>& own, const std::vector<T>& of_row) {
  if (own.empty()) own = of_row;
  for (const T& each : own) BRAID_ASSERT(std::ranges::count(of_row, each) > 0);
}

void take_access_of_row(Route& route) {
  const ops::Operation* const row = ops::row_named(route.operation);
  BRAID_ASSERT(row != nullptr);
  inherit_or_narrow(route.actions, row->access.actions);
  inherit_or_narrow(route.commit_owners, row->access.commit_owners);
  if (row->access.writes()) route.admission = Route::Admission::kWrite;
}

}  // namespace

Routes graph_routes() {
  Routes routes;
  add_query_routes(routes);
  add_graphql_routes(routes);
  add_search_routes(routes);
  add_transaction_routes(routes);
  add_multi_graph_routes(routes);
  add_load_routes(routes);
  add_export_routes(routes);
  add_sparql_routes(routes);
  add_graph_store_routes(routes);
  add_graph_routes(routes);
  add_branch_routes(routes);
  add_history_routes(routes);
  add_knowledge_routes(routes);
  add_feed_routes(routes);
  add_blob_routes(routes);
  add_clone_routes(routes);
  for (Route& route : routes) {
    if (!route.operation.empty()) take_access_of_row(route);
  }
  return routes;
}

}  // namespace braid::api
