// SPDX-License-Identifier: Apache-2.0
// Tells a caller which branches the policy lets it use. The policy decides every answer, and no
// answer has a name that only the rules of others mention.
// Layer: routes. Threads: as the call.
#pragma once

#include <memory>

#include "server/pipeline/call.h"

namespace braid::routes::mcp {

using UsedGraph = std::shared_ptr<const cluster::ServedGraph>;

/// Objects with `pattern` and `actions`, the general ones first. Empty if none has an action.
Value::List branch_patterns(server::Call& call, const UsedGraph& graph);
/// An object with `name` and `actions` for each name of an existing branch.
Value::List with_actions(server::Call& call, const UsedGraph& graph, const Value::List& names);
/// The response of the route `access`, for a caller whom it refuses.
Value::Object access_to_main(server::Call& call, const UsedGraph& graph);

}  // namespace braid::routes::mcp
