// SPDX-License-Identifier: Apache-2.0
// Rule 2: one side must be able to come second. A write is *stale* if the other side changed what
// it read, or if the merge does not keep what it assigned. Two stale writes, one of each side,
// conflict if they concern one node or look-up, or if each made the other stale (docs/merge.md).
// Layer: merge. Threads: one.
#pragma once

#include <set>

#include "txn/merge/taken_back.h"

namespace braid::merge {

/// The writes of each side that a resolution has taken back, by their indexes in its footprints.
using LostWrites = Sides<std::set<std::size_t>>;

/// Reports and resolves such conflicts, once all others are settled. Returns whether it has taken
/// work back, so that the merged rows must be checked again.
Result<bool> resolve_stale_commits(Disputes& disputes, LostWrites& lost);

/// The reads of the source, for the commits that reach the target while the merge is planned.
Result<std::vector<table::Predicate>> predicates_of_source(const CorrectedSides& sides);

}  // namespace braid::merge
