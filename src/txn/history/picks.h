// SPDX-License-Identifier: Apache-2.0
// Tells which commit a pick repeats. A cherry-pick names that commit in the `trace_id` of its
// batch. The rebase of a clone derives the id of each pick from it instead (docs/clones.md).
// Threads: pure functions.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

#include "braid/ids.h"

namespace braid::history {

/// The `trace_id` of a cherry-pick of this commit.
std::string pick_trace(const CommitId& picked);
/// The inverse. Nullopt for any other trace.
std::optional<CommitId> traced_pick(std::string_view trace);

/// A rebase keeps these first bytes of an id, which are its time.
inline constexpr std::size_t kPickKeptBytes = 6;
/// The id that a rebase gives to the pick of a commit, or of the previous pick of that commit.
CommitId id_of_rebased(CommitId id);

}  // namespace braid::history
