// SPDX-License-Identifier: Apache-2.0
#include "server/routes/routes.h"

#include "engine/api/route_groups.h"
#include "server/routes/mcp/local_session.h"
#include "server/routes/mcp/protocol.h"

namespace braid::routes {

server::Routes all_routes() {
  server::Routes routes = api::graph_routes();
  add_stored_query_routes(routes);
  add_open_transaction_routes(routes);
  add_cluster_routes(routes);
  routes.push_back(mcp::protocol_route());
  routes.push_back(mcp::local_session_route());
  return routes;
}

}  // namespace braid::routes
