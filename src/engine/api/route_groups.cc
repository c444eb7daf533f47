// SPDX-License-Identifier: Apache-2.0
#include "engine/api/route_groups.h"

#include "engine/api/knowledge_routes.h"
#include "engine/api/multi_graph_routes.h"

namespace braid::api {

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
  return routes;
}

}  // namespace braid::api
