// SPDX-License-Identifier: Apache-2.0
// What a revert and its merge do if the history cannot be computed again: they go on only if no
// other commit wrote the same rows, and fail otherwise.
// Threads: one.
#pragma once

#include <string_view>
#include <vector>

#include "txn/undo/undo_versions.h"

namespace braid::merge::undo {

/// An obstacle, or a lack of memory.
bool prevents_recomputing(const Error& error);

/// The error with `problem` before its cause, and a remedy, which is marked text.
Error cannot_recompute(const Error& cause, std::string_view problem, std::string_view remedy);

/// Whether it is known that no row was written by both groups of commits.
Result<bool> are_disjoint(Versions& versions, const std::vector<const Commit*>& own,
                          const std::vector<const Commit*>& others);

}  // namespace braid::merge::undo
