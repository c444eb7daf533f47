// SPDX-License-Identifier: Apache-2.0
// In a typed graph, id() is unique only within a type. A statement that writes fails if one id
// selects nodes, or relationships, of two types. The rows are checked as late as possible, so that
// any other condition can tell the types apart.
//
// An integer id is a hash. Any statement fails if it selects a row by one that another row shares.
// Layer: cypher. Threads: pure functions.
#pragma once

#include "query/plan/relation.h"
#include "storage/schema/schema.h"

namespace braid::cypher {

/// Requires: the statement writes.
void guard_ids(algebra::Statement& statement, const schema::Schema& schema);
/// Requires: Statement::has_integer_ids.
void guard_integer_ids(algebra::Statement& statement, const schema::Schema& schema);

}  // namespace braid::cypher
