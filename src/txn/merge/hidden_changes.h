// SPDX-License-Identifier: Apache-2.0
// Conflicts that a comparison of three versions cannot show, because a change would miss the row
// for which it was meant. They are read from the marks of the sides (docs/merge.md).
//
//   * A side deleted a node, and its MERGE derived the same id for a node with other values. The
//     other side's changes were meant for the deleted one.
//   * A row took the place of another one on one side, and the other side deleted it.
//   * A side moved an edge whose key has an endpoint, which gave it a new id. The other side
//     deleted the edge, and would get it back.
//   * A side asserted a row that it had already, and the other side deleted it.
// Threads: one.
#pragma once

#include <string_view>

#include "txn/merge/row_facts.h"

namespace braid::merge {

/// The detail of a kAbsorbed mark on an edge that a merge chose over another. It only counts when
/// two merges may have chosen in opposite ways, which gives several bases.
inline constexpr std::string_view kChosenByMerge = "m";

/// Reports them as `delete_vs_update`, and resolves them in a draft that has the merged rows.
Status resolve_hidden_changes(const CorrectedSides& sides, Draft& draft, Conflicts& conflicts);
/// Deletes the new edges of the loser of each of the Conflicts::clashes().
Status resolve_clashes(const CorrectedSides& sides, Draft& draft, const Conflicts& conflicts);

}  // namespace braid::merge
