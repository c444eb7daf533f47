// SPDX-License-Identifier: Apache-2.0
// Holds the result of a merge or an undo to the keys and foreign keys of the plan
// (storage/table/plan_binder.h). A repeated key is a violation like that of a unique constraint.
// The edges of foreign keys follow their columns once all conflicts are resolved.
// Layer: merge. Threads: one.
#pragma once

#include <optional>
#include <vector>

#include "txn/merge/constraint_resolver.h"
#include "txn/merge/violations.h"

namespace braid::merge {

Status add_repeated_keys(Draft& draft, std::vector<Violation>& out);

/// Whether the schema of a side lacks a key or a foreign key of the result. Its rows then need not
/// observe it.
bool lacks_bindings(const schema::Schema& side, const Draft& draft);
/// Enters as suspects the nodes that the changes of one side leave with a repeated key or with
/// wrong edges. It is for the sides whose changes are not in the draft.
Status enter_unbound_rows(Draft& draft, const MergedTable& nodes, Side side, bool is_unbound,
                          history::IdMerge ids);

/// Derives the edges, and resolves the constraints that they break. Requires: there is no open
/// conflict.
Result<std::optional<Deadlock>> resolve_references(Draft& draft, const MergedTables& tables,
                                                   Conflicts& conflicts);
/// Derives the edges for a draft that someone has chosen row by row. `constraint_violation` if it
/// changes an edge against its foreign key.
Status follow_references(Draft& draft);
/// The same for a draft that must have those edges already.
Status check_references(Draft& draft);

}  // namespace braid::merge
