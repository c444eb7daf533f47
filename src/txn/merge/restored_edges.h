// SPDX-License-Identifier: Apache-2.0
// A node that was deleted with its edges may return or stay by a resolution. In a refresh its
// foreign keys do so with it, so it also needs their edges. Threads: one.
#pragma once

#include "txn/merge/row_facts.h"

namespace braid::merge {

/// Gives each such node the edges that it has on the winning side, unless the other endpoint stays
/// deleted. The draft has the merged rows, under the strategy that prefers `winner`.
Status restore_edges(const CorrectedSides& sides, Side winner, Draft& draft);

}  // namespace braid::merge
