// SPDX-License-Identifier: Apache-2.0
// Conflicts that a comparison of three versions cannot show, because a row and its id have parted.
// They are found in the commits that deleted nodes, as far as those have not expired.
//
//   * A side deleted a node, and its MERGE derived the same id for a node with other values. The
//     other side's changes were meant for the deleted one.
//   * A side moved an edge whose key has an endpoint, which gave it a new id. The other side
//     deleted the edge, and would get it back.
// Threads: one.
#pragma once

#include "txn/merge/constraint_resolver.h"

namespace braid::merge {

/// Reports them as `delete_vs_update`, and resolves them in a draft that has the merged rows.
Status resolve_hidden_changes(const MergeInputs& inputs, const MergedTables& tables, Draft& draft,
                              Conflicts& conflicts);

}  // namespace braid::merge
