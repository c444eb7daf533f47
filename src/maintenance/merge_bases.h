// SPDX-License-Identifier: Apache-2.0
// Decides what cleanup must keep so that all branches and tags can still be merged with each other.
// Threads: any, but not while a merge runs.
#pragma once

#include <vector>

#include "write/gateway.h"

namespace braid::maintenance {

/// Deletes the merge references (manifest/hidden_branch.h) that hold no merge base, and returns
/// the merge bases, whose history must not expire.
Result<std::vector<manifest::Fork>> release_merge_references(const write::Gateway& gateway,
                                                             const WriteOptions& who);

}  // namespace braid::maintenance
