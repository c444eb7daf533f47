// SPDX-License-Identifier: Apache-2.0
// Rule 1: if both sides corrected the same fact, the replacement of one must contain the other's.
// Both end Ann's job at Alder; one adds Birch, and the other Cedar. Row by row that merges into two
// employers, which neither order of the two changes gives. docs/merge.md defines the terms.
// Layer: merge. Threads: one.
#pragma once

#include "txn/merge/taken_back.h"

namespace braid::merge {

/// Reports each such fact as a `divergent_update`, and resolves it. Of two equal new edges, one is
/// kept without a conflict.
Status resolve_replacements(Disputes& disputes);

}  // namespace braid::merge
