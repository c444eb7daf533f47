// SPDX-License-Identifier: Apache-2.0
// The routes of the HTTP API, other than those derived from commands (cli/remote/).
// Layer: routes. Threads: any.
#pragma once

#include <memory>

#include "engine/api/shape.h"
#include "server/pipeline/call.h"

namespace braid::routes {

namespace shape = api::shape;
using api::Call, api::Field, api::Route, api::Routes;

server::Routes all_routes();
/// Inserts the stored queries and the if-graph-commit variants after the route `mutate`.
void add_stored_query_routes(server::Routes& routes);
void add_open_transaction_routes(server::Routes& routes);
/// A route that loads, as a step below /transactions/{id}.
Route as_transaction_step(Route route, const char* summary);
void add_cluster_routes(server::Routes& routes);

// For listings, which have no graph of their own.
bool is_allowed_on(server::Call& call, const std::shared_ptr<const cluster::ServedGraph>& graph,
                   const ActionRequest& request);
/// Whether the caller may read or change its main branch or domain data, or run its stored queries.
bool may_use(server::Call& call, const std::shared_ptr<const cluster::ServedGraph>& graph);

}  // namespace braid::routes
