// SPDX-License-Identifier: Apache-2.0
// Turns the recomputed rows and declarations of an undo into a commit. It reports their conflicts,
// and then the constraints that the result breaks, such as an edge of later work without its node.
// Threads: one.
#pragma once

#include "txn/merge/merge_plan.h"
#include "txn/undo/undo_changes.h"

namespace braid::merge::undo {

/// The versions that stand for the sides of a constraint conflict. Ours is the head.
struct Landmarks {
  /// Without the undone commits. Its rows win for *theirs*.
  Position before;
  /// With them.
  Position after;
  /// The commit that the request names, for the marks of changed numbers. May be empty.
  table::CommitPlace named = {};
};

/// Errors: as Versions; `type_error` for the value of a resolution.
Result<MergePlan> plan_changes(Versions& versions, const Changes& changes,
                               const Landmarks& landmarks, const Decisions& decisions);

}  // namespace braid::merge::undo
