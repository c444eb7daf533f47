// SPDX-License-Identifier: Apache-2.0
// A node that was deleted with its edges may return by a resolution. In a refresh its foreign keys
// return with it, so it also needs their edges.
// Threads: one.
#pragma once

#include "txn/merge/row_facts.h"

namespace braid::merge {

/// Gives each such node its edges of theirs, unless the other endpoint stays deleted. The draft has
/// the merged rows, under the strategy `theirs`.
Status restore_edges(const CorrectedSides& sides, Draft& draft);

}  // namespace braid::merge
