// SPDX-License-Identifier: Apache-2.0
// One function for each file of routes below /graphs/{graph}.
// Layer: routes. Threads: any.
#pragma once

#include "server/pipeline/route.h"

namespace braid::api {

void add_query_routes(server::Routes& routes);
void add_search_routes(server::Routes& routes);
void add_transaction_routes(server::Routes& routes);
void add_load_routes(server::Routes& routes);
void add_export_routes(server::Routes& routes);
void add_sparql_routes(server::Routes& routes);
void add_graph_store_routes(server::Routes& routes);
void add_graph_routes(server::Routes& routes);
void add_branch_routes(server::Routes& routes);
void add_history_routes(server::Routes& routes);
void add_feed_routes(server::Routes& routes);
void add_blob_routes(server::Routes& routes);

}  // namespace braid::api
