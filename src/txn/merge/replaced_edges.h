// SPDX-License-Identifier: Apache-2.0
// If both sides removed an edge, its replacement must be that of one side. Both delete Ann's
// WORKS_AT edge; one adds an edge to Birch, and the other to Cedar. Row by row that merges into two
// employers, which neither order of the two changes gives.
//
// A *place* is a node with an edge type and a direction. The replacement of a removed edge is the
// set of new or re-created edges at one of its two places.
// Threads: one.
#pragma once

#include <vector>

#include "txn/merge/row_facts.h"

namespace braid::merge {

/// Reports each such place as a `divergent_update` of a removed edge, and resolves it in a draft
/// that has the merged rows. Of two equal new edges, one is kept without a conflict. Returns the
/// marks of the edges that were kept in place of others.
Result<std::vector<table::Mark>> resolve_replaced_edges(const CorrectedSides& sides, Draft& draft,
                                                        Conflicts& conflicts);

}  // namespace braid::merge
