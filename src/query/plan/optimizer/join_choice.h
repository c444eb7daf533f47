// SPDX-License-Identifier: Apache-2.0
// Decides how rows meet a part of a pattern that no edge connects them with: by a hash join, or by
// finding that part again for each row.
// Layer: plan. Threads: pure functions.
#pragma once

#include <optional>
#include <vector>

#include "query/plan/optimizer/access_path.h"

namespace braid::optimizer {

/// Of one row in a hash join, in the units of JoinOrder.
inline constexpr double kBuildCost = 20;
inline constexpr double kProbeCost = 5;

/// The nodes and edges that are connected with a node.
SlotSet component_of(Slot node, const Pattern& pattern);

/// An equality between values of the scope, on the left, and values of a component.
struct JoinKey {
  std::size_t condition = 0;
  const Expression* left = nullptr;
  const Expression* right = nullptr;
};
std::vector<JoinKey> join_keys(const SlotSet& component, const Pattern& pattern, const Scope& scope,
                               const Context& context);

/// Whether to join with the component of `path`, in place of using `path` for each row.
bool prefers_join(const AccessPath& path, const Pattern& pattern, const Scope& scope,
                  const Demand& demand, const Context& context);

/// A node of the component whose keys keep so few of its rows that it is cheaper to join with that
/// node alone, and to follow its edges afterwards. `cost`: of matching and hashing the component.
std::optional<Slot> node_to_join(const SlotSet& component, double cost, const Pattern& pattern,
                                 const Scope& scope, const Context& context);

}  // namespace braid::optimizer
