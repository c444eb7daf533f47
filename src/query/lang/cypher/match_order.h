// SPDX-License-Identifier: Apache-2.0
// MATCH returns its rows in an order that follows from how the graph is stored. Where that order
// could decide what a statement writes, the matches of each row are sorted by their element ids:
// before several values for one property, before collect(), and before a MERGE, FOREACH or CALL
// whose runs can see each other. Other writes are left as they are.
// Layer: cypher. Threads: pure functions.
#pragma once

#include "query/plan/analysis.h"
#include "storage/schema/schema.h"

namespace braid::cypher {

/// The `plain` slots hold no node or relationship.
void order_matches(algebra::Statement& statement, const schema::Schema& schema,
                   const algebra::SlotSet& plain);

}  // namespace braid::cypher
