// SPDX-License-Identifier: Apache-2.0
// /graphql, which follows the GraphQL over HTTP specification.
// Layer: routes. Threads: any.
#pragma once

#include "server/pipeline/route.h"

namespace braid::api {

void add_graphql_routes(server::Routes& routes);

}  // namespace braid::api
