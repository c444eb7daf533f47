// SPDX-License-Identifier: Apache-2.0
// Estimates for a schemaless graph, in which labels and edge types take the place of tables.
// Layer: plan. Threads: one.
#pragma once

#include <optional>
#include <string>

#include "query/plan/optimizer/pattern.h"

namespace braid::optimizer {

double rows_passing(TableId table, const algebra::LabelTest& test, const Context& context);
/// Among those rows. Nothing if there are no statistics.
std::optional<Distribution> values_passing(TableId table, const algebra::LabelTest& test,
                                           const std::string& property, const Context& context);

/// Sets the label tests of the nodes and edges, with the rarest label of each list first, and
/// reduces their rows. A node without labels is expected to have those that its edges lead to.
void resolve_labels(Pattern& pattern, const Scope& scope, const Context& context);

}  // namespace braid::optimizer
