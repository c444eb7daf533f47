// SPDX-License-Identifier: Apache-2.0
// The stricter test for work that can simply run again. The source *touches* the target's changes
// if both changed one old node, apart from values with merge rules, or wrote edges of one type and
// direction at one subject. An edge that the source has asserted counts as written. Equal changes
// to one row never touch.
// Layer: merge. Threads: one.
#pragma once

#include "txn/merge/row_facts.h"

namespace braid::merge {

/// `precondition_failed` {reason: "touched"} if it does. `schema` is that of the result.
Status check_untouched(const CorrectedSides& sides, const schema::Schema& schema);

}  // namespace braid::merge
