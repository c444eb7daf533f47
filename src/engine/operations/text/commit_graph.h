// SPDX-License-Identifier: Apache-2.0
// The drawing of `log --graph`.
// Layer: operations.
// Threads: pure; any thread.
#pragma once

#include <string>
#include <vector>

#include "braid/graph.h"

namespace braid::ops {

/// One line per commit, with lines between them where branches part and meet.
/// Requires: every commit comes before its parents.
std::string draw_commit_graph(const std::vector<CommitInfo>& commits);

}  // namespace braid::ops
