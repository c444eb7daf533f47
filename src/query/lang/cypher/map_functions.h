// SPDX-License-Identifier: Apache-2.0
// Operations on maps and lists that some constructs lower to. They cannot be called by name.
// Layer: cypher. Threads: pure functions.
#pragma once

#include "query/lang/cypher/lowerer.h"
#include "query/plan/expression.h"

namespace braid::cypher {

/// The entries of both maps; `overrides` wins. Null counts as an empty map.
algebra::Expression merged_map(algebra::Expression base, algebra::Expression overrides);
/// A map with one entry, whose key must evaluate to a string.
algebra::Expression single_entry_map(algebra::Expression key, algebra::Expression value);
/// A single value becomes a list of one. Lists and null stay.
algebra::Expression as_list(algebra::Expression value);

/// `value`, with a map in place of each node and edge at any depth, and a list for each path.
Expression with_described_elements(Expression value, algebra::Statement& statement);

}  // namespace braid::cypher
