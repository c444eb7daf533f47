// SPDX-License-Identifier: Apache-2.0
// Lowers a type-checked query to the operator algebra.
//
// Invariants
//   X4  The result depends only on the query, its parameters, the time and the snapshot. Without
//       `order`, the order of the rows and the rows that a limit keeps are unspecified.
// Layer: gq. Threads: pure functions.
#pragma once

#include <vector>

#include "query/lang/gq/ir/query.h"
#include "query/plan/table_write.h"
#include "storage/schema/schema.h"

namespace braid::gq {

/// The result refers to neither argument. Requires: a verified query.
algebra::Statement lower(const ir::ReadQuery& query, const schema::Schema& schema);
algebra::TableWrites lower(const ir::Mutation& mutation, const schema::Schema& schema);

/// The parameters of a lowered statement, from the result of bind().
Result<std::vector<datum::Datum>> parameter_datums(const std::vector<Value>& values);

}  // namespace braid::gq
