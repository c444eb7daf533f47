// SPDX-License-Identifier: Apache-2.0
// Reports the constraints that merged rows break as conflicts, and resolves them: the rows that are
// involved become what the winning side has. That can break another constraint, so it repeats until
// none is broken.
// Threads: one.
#pragma once

#include <map>
#include <optional>
#include <utility>

#include "txn/merge/conflicts.h"
#include "txn/merge/draft.h"
#include "txn/merge/merged_table.h"

namespace braid::merge {

using MergedTables = std::map<TableId, MergedTable>;

/// The winning side's own rows break a constraint that only the other side has.
struct Deadlock {
  const MergedTable* table = nullptr;
  Side winner = kOurs;
  /// Without a resolution.
  MergeConflict conflict;
  /// As in Violation.
  const schema::NamedDeclaration* declaration = nullptr;
};

Result<std::optional<Deadlock>> resolve_violations(Draft& draft, const MergedTables& tables,
                                                   Conflicts& conflicts);

/// By the table of the result and the id. A loop counts as leaving its node.
using NodeEdges = std::map<std::pair<TableId, std::string>, state::Direction>;
/// The edges that one side has at a node and the other lacks. Requires: both are commits.
Result<NodeEdges> own_edges(const history::Store& store, const MergeInputs& inputs,
                            const MergedTables& tables, Side side, const MergedTable& nodes,
                            const std::string& id);

/// The value of a resolution as a value of the property. `type_error` if it is not one.
Result<Value> resolution_value(const schema::RecordType& type, std::size_t property,
                               const Value& value);

}  // namespace braid::merge
