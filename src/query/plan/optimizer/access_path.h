// SPDX-License-Identifier: Apache-2.0
// Chooses how to find the rows of a node or edge variable: by key, by index or by a scan.
// Layer: plan. Threads: pure functions.
#pragma once

#include <vector>

#include "query/plan/optimizer/pattern.h"

namespace braid::optimizer {

struct AccessPath {
  Slot slot = 0;
  /// Each table is either looked up or scanned.
  std::vector<algebra::IndexLookup> lookups = {};
  Tables scanned = {};
  double rows = 0;
  /// The positions of the conditions that `rows` accounts for.
  std::vector<std::size_t> conditions = {};
  /// Whether the rows depend on other slots.
  bool is_correlated = false;

  /// Whether it expects at most one row of each table.
  bool is_point() const {
    return !conditions.empty() && rows <= static_cast<double>(lookups.size());
  }
  bool is_ordered() const { return !lookups.empty() && lookups.front().is_ordered; }
};

/// Uses the conditions that compare the variable with values known in `scope`. `order` may be null.
AccessPath choose_access(Slot slot, const Tables& tables, const Pattern& pattern,
                         const Scope& scope, const WantedOrder* order, const Context& context);

Operator to_operator(AccessPath path, const Context& context);

}  // namespace braid::optimizer
