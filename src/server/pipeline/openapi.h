// SPDX-License-Identifier: Apache-2.0
// Describes the result of complete_routes().
// Layer: pipeline. Threads: pure; any thread.
#pragma once

#include <vector>

#include "server/pipeline/call.h"

namespace braid::server {

/// OpenAPI 3.1.
Value openapi_document(const Routes& routes);
/// The JSON Schema of an object with these members.
Value::Object object_schema(const std::vector<Field>& members);
/// One row for each route, with its actions and commit owners.
QueryResult route_table(const Routes& routes);

}  // namespace braid::server
