// SPDX-License-Identifier: Apache-2.0
// The argument of apoc.convert.toJson, since a function cannot read the graph.
// Layer: cypher. Threads: one.
#pragma once

#include "query/lang/cypher/lowerer.h"

namespace braid::cypher {

/// `value`, with a map in place of each node and edge at any depth, and a list for each path.
Expression with_described_elements(Expression value, algebra::Statement& statement);

}  // namespace braid::cypher
