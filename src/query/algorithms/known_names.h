// SPDX-License-Identifier: Apache-2.0
// Refuses a label, edge type or property that the graph does not know, because an algorithm would
// return plausible numbers for it. A typed graph knows the names in its schema. A schemaless graph
// knows those of the rows that the statement sees, so no error depends on a hidden row.
// Layer: algorithms. Threads: one.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "query/algorithms/options.h"
#include "query/runtime/graph/graph_view.h"

namespace braid::algorithms {

/// Checks the options `labels`, `types`, `weight` and `property`. Errors: `type_error` {option}.
/// Requires: read_tables() has accepted the options, and so has recorded the reads.
Status check_names(runtime::GraphView& view, const Options& options);

/// Fails if there are nodes or edges with these labels or types, and none has the property.
/// `owners` is unset for all nodes or edges.
Status check_property(runtime::GraphView& view, datum::Type kind,
                      const std::optional<std::vector<std::string>>& owners,
                      const std::string& name);

}  // namespace braid::algorithms
