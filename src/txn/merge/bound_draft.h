// SPDX-License-Identifier: Apache-2.0
// Holds the result of a merge or an undo to the keys of the plan (storage/table/plan_binder.h). A
// repeated key is a violation like that of a unique constraint.
// Layer: merge. Threads: one.
#pragma once

#include <vector>

#include "txn/merge/constraint_resolver.h"
#include "txn/merge/violations.h"

namespace braid::merge {

Status add_repeated_keys(Draft& draft, std::vector<Violation>& out);

/// Whether the schema of a side lacks a key of the result. Its rows then need not observe it.
bool lacks_bindings(const schema::Schema& side, const Draft& draft);
/// Enters as suspects the nodes that the changes of one side leave with a repeated key. It is for
/// the sides whose changes are not in the draft.
Status enter_unbound_rows(Draft& draft, const MergedTable& nodes, Side side, bool is_unbound,
                          history::IdMerge ids);

}  // namespace braid::merge
