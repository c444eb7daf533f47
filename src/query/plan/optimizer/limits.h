// SPDX-License-Identifier: Apache-2.0
// Rewrites that let a Limit save the work for the rows that it discards.
// Layer: plan. Threads: pure functions.
#pragma once

#include <optional>

#include "query/plan/optimizer/scope.h"

namespace braid::optimizer {

/// Moves the bindings that neither fail nor decide the order behind the Limit that follows them.
void project_after_limits(Relation& relation);

/// Drops a Sort by a result that a procedure returns in that order, or marks it as presorted.
void use_order_of_procedure(Relation& relation);

struct TopRows {
  WantedOrder order;
  /// The position of the Sort.
  std::size_t sort = 0;
};
/// If the rows of the first operator reach a Sort by a property, and then a Limit, in their order.
std::optional<TopRows> find_top_rows(const Relation& relation);

}  // namespace braid::optimizer
