// SPDX-License-Identifier: Apache-2.0
// One function for each file of routes below /graphs/{graph}.
// Layer: api. Threads: any.
#pragma once

#include "engine/api/route.h"

namespace braid::api {

/// All of them, in the order of the manual.
Routes graph_routes();

void add_query_routes(Routes& routes);
void add_graphql_routes(Routes& routes);
void add_search_routes(Routes& routes);
void add_transaction_routes(Routes& routes);
void add_load_routes(Routes& routes);
void add_export_routes(Routes& routes);
void add_sparql_routes(Routes& routes);
void add_graph_store_routes(Routes& routes);
void add_graph_routes(Routes& routes);
void add_branch_routes(Routes& routes);
void add_history_routes(Routes& routes);
void add_knowledge_routes(Routes& routes);
void add_feed_routes(Routes& routes);
void add_blob_routes(Routes& routes);
void add_clone_routes(Routes& routes);

}  // namespace braid::api
