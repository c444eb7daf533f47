// SPDX-License-Identifier: Apache-2.0
#include "server/routes/routes.h"

#include "server/routes/cluster_routes.h"
#include "server/routes/graphql_routes.h"
#include "server/routes/knowledge_routes.h"
#include "server/routes/mcp/local_session.h"
#include "server/routes/mcp/protocol.h"
#include "server/routes/multi_graph_routes.h"
#include "server/routes/route_groups.h"

namespace braid::api {

server::Routes all_routes() {
  server::Routes routes;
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
  add_cluster_routes(routes);
  routes.push_back(mcp::protocol_route());
  routes.push_back(mcp::local_session_route());
  return routes;
}

}  // namespace braid::api
