// SPDX-License-Identifier: Apache-2.0
// The footprints that a merge repeats, so that they outlive the branch of its source. In them, a
// write is a finder of those values of the result that it found, or set as the target did.
// Layer: merge. Threads: one.
#pragma once

#include <vector>

#include "txn/merge/row_facts.h"

namespace braid::merge {

/// The kFootprint and kCaughtUp marks of the merge. The draft has the merged rows.
Result<std::vector<table::Mark>> carried_footprints(const CorrectedSides& sides, Draft& draft);

}  // namespace braid::merge
