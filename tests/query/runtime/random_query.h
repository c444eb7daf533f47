// SPDX-License-Identifier: Apache-2.0
// Queries as chance will have them: every operator, block and clause, in few lines each.
#pragma once

#include <vector>

#include "query/lang/gq/ir/query.h"
#include "query/runtime/small_graph.h"

namespace braid::query_test {

struct RandomQuery {
  ir::ReadQuery query;
  std::vector<Value> parameters;
};
RandomQuery random_query(Chance& chance);

}  // namespace braid::query_test
