// SPDX-License-Identifier: Apache-2.0
// Branch records of a state that trail its other entries. Where each writer has a branch, every
// commit would cost the state a record that the next one replaces; so the applier leaves them out
// while more groups wait, and whoever opens such a state moves the branches on by the log.
//
// Invariants
//   C18 The branch records of a state are those of its position, unless it has a mark: then they
//       are those of the position that the mark names, and no branch came or went since.
// Threads: any.
#pragma once

#include <optional>

#include "commit/replay.h"

namespace braid::commit {

/// Sets the mark to the position of the branch records; without one, removes it.
state::StateWrite trailing_mark(std::optional<Position> branches_at);
/// The position that the state's mark names, if it has one. `corrupt` unless that is one before the
/// state's own; errors of State::get().
Result<std::optional<Position>> trailing_since(const state::State& state);

/// Moves branches and counters, which are those of `since`, over the records up to `up_to`.
/// `corrupt` if one does not go on from them, or makes or deletes a branch; errors of the log.
Status catch_up_branches(Heads& heads, const log::CommitLog& log, Position since, Position up_to);

}  // namespace braid::commit
