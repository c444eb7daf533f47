// SPDX-License-Identifier: Apache-2.0
// Keeps a merge from giving a row the edges of two values of a foreign key.
// Layer: merge. Threads: one.
#pragma once

#include "txn/merge/draft.h"
#include "txn/merge/row_facts.h"
#include "txn/merge/row_sight.h"

namespace braid::merge {

/// A missing row has no value in the column.
bool have_same_column(const schema::Reference& reference, const MaybeRow& one,
                      const MaybeRow& other);
/// Where both sides have changed the column, it discards the edges that a side has added for a
/// value which the result lacks. `draft` has the merged rows.
Status drop_edges_of_lost_values(const CorrectedSides& sides, const RowSight& sight, Draft& draft);

}  // namespace braid::merge
