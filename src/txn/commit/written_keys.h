// SPDX-License-Identifier: Apache-2.0
// Whether a key of a footprint was written, by the state itself: memory knows only its hash.
// Threads: a pure function.
#pragma once

#include <string_view>

#include "storage/state/state_view.h"

namespace braid::commit {

/// After `since` and up to `up_to`. True of keys that the state has no versions of, and of a node
/// with too many edges to look at (C2). Errors: those of reading the view.
Result<bool> was_written(const state::StateView& view, std::string_view key, Position since,
                         Position up_to);

}  // namespace braid::commit
