// SPDX-License-Identifier: Apache-2.0
// Reads the result of a merge or a schema change from its record.
// Threads: any.
#pragma once

#include <vector>

#include "braid/merge.h"
#include "txn/history/store.h"

namespace braid::merge {

/// What the commit at `position` changed in the schema.
std::vector<SchemaChange> schema_changes_at(const manifest::Root& root, Position position);
/// Completes the result from the record, which also serves a retry that has planned nothing.
Result<MergeResult> with_receipt(const history::Store& store, MergeResult result, Receipt receipt,
                                 std::size_t callers_operations = 0);

}  // namespace braid::merge
