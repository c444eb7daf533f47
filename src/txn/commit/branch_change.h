// SPDX-License-Identifier: Apache-2.0
// Branches come and go by one record each, whatever the graph holds: what such a record does to the
// heads, and what must be so for it to be written.
//
// Invariants
//   C11 The incarnation of a branch is the position of the record that created it: none is used
//       twice, and what was prepared for a branch is refused once that is gone, also if another one
//       has its name.
//   C12 Of a branch that was deleted, what living branches were forked from stays, and no more.
// Threads: pure functions.
#pragma once

#include <vector>

#include "txn/commit/record.h"
#include "txn/commit/replay.h"

namespace braid::commit {

/// Whether the branch can come or go now: `already_exists`, `not_found`, `history_reclaimed`.
Status check_branch_change(const Heads& heads, const BranchChange& change);

/// Moves the heads over the record at `position` and appends its effects. `corrupt` unless it goes
/// on from where the heads are.
Status advance_branches(Heads& heads, const BranchRequest& request, Position position,
                        std::vector<state::StateWrite>& writes);

/// The answer to whoever asked for a branch to come or go.
struct BranchOutcome {
  /// As its record has it: with the branch's incarnation, and its head as it was then.
  BranchRequest recorded;
  Position position;
  /// The stored answer to an earlier call with the same key.
  bool replayed = false;
};
/// The stored answer, from its record.
Result<BranchOutcome> branch_outcome_at(const log::CommitLog& log, Position position);

/// Removes an existing branch from the heads, with the file references that only it needed.
void erase_branch(Heads& heads, BranchIncarnation branch, std::vector<state::StateWrite>& writes);

/// `not_found` or `history_reclaimed` unless a branch with these forks could be created now.
Status check_forks(const Heads& heads, const manifest::Branch& branch);
/// `history_reclaimed` unless all that the branch was forked from can be read.
Status check_history(const table::Layers& layers, const manifest::Branch& branch);

/// `read_set_changed` if a branch of the change is gone, or one reads what its floors give up.
/// With `includes_ancestors`, a deleted branch counts up to where others were forked from it.
Status check_layers_change(const Heads& heads, const LayersChange& change,
                           bool includes_ancestors = false);

}  // namespace braid::commit
