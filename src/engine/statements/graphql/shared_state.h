// SPDX-License-Identifier: Apache-2.0
// Lets a graph or a session own a GraphqlState without depending on its definition.
// Threads: any.
#pragma once

#include <memory>

namespace braid::engine {

class GraphqlState;
std::shared_ptr<GraphqlState> make_graphql_state();

}  // namespace braid::engine
