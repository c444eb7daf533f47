// SPDX-License-Identifier: Apache-2.0
// The routes of the HTTP API, other than those derived from commands (cli/remote/).
// Layer: routes. Threads: any.
#pragma once

#include "server/pipeline/call.h"

namespace braid::api {

server::Routes all_routes();
/// Inserts the stored queries and the if-graph-commit variants after the route `mutate`.
void add_stored_query_routes(server::Routes& routes);

}  // namespace braid::api
