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

/// The value of a resolution as a value of the property. `type_error` if it is not one.
Result<Value> resolution_value(const schema::RecordType& type, std::size_t property,
                               const Value& value);

}  // namespace braid::merge
