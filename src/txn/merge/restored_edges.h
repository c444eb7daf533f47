// SPDX-License-Identifier: Apache-2.0
// A node that one side deleted with its edges may stay by a resolution. It then keeps those edges.
// Layer: merge. Threads: one.
#pragma once

#include <set>

#include "txn/merge/refreshed_references.h"
#include "txn/merge/row_facts.h"

namespace braid::merge {

/// Gives each such node of the draft the edges that the other side has, unless their other endpoint
/// stays deleted. It skips the nodes in `done`, and adds the others. Returns whether it has added
/// an edge. `references` is null unless the merge is a refresh.
Result<bool> restore_edges(const CorrectedSides& sides, RefreshedReferences* references,
                           Draft& draft, std::set<RowId>& done);

}  // namespace braid::merge
