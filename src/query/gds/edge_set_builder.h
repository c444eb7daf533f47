// SPDX-License-Identifier: Apache-2.0
// Brings the edges of one type into the order of an EdgeSet, and combines parallel ones if asked.
// Layer: gds. Threads: pure functions.
#pragma once

#include <memory>

#include "query/gds/projection.h"

namespace braid::gds {

/// Fails if the edges are combined, but a property has no aggregation.
Status check_aggregations(std::string_view type, const ParallelEdges& parallel);

/// `edges` is an EdgeSet in any order. The result does not depend on that order.
Result<std::shared_ptr<const EdgeSet>> finish_edges(EdgeSet edges, const ParallelEdges& parallel,
                                                    datum::Budget& budget);

}  // namespace braid::gds
