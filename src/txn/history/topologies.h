// SPDX-License-Identifier: Apache-2.0
// Keeps the stored topologies of the branch heads up to date. They are derived files, so failures
// are ignored.
// Layer: history. Threads: any.
#pragma once

#include <string_view>

#include "txn/history/store.h"

namespace braid::history {

/// Writes the missing topologies of a branch, and deletes those that they replace.
void store_topologies(const Store& store, std::string_view branch,
                      const fragments::FragmentStore::TopologyOptions& options);
/// Deletes the topologies that no branch head uses.
void prune_topologies(const Store& store);

}  // namespace braid::history
