// SPDX-License-Identifier: Apache-2.0
// Follows the keyed edges that both sides removed to the ids that one side's moves gave them.
// Threads: one.
#pragma once

#include <set>
#include <string>

#include "txn/merge/row_facts.h"

namespace braid::merge {

/// The new edges of `side` that stand for an edge which the other side has deleted, or has moved
/// elsewhere. Requires: the table is shared.
Result<std::set<std::string>> find_moved_edges(const CorrectedSides& sides,
                                               const MergedTable& table, Side side);

}  // namespace braid::merge
