// SPDX-License-Identifier: Apache-2.0
// Replaces the damaged index files that reads do without: adjacency, text and vector. Secondary
// indexes and topology files are repaired where they are built. Threads: any.
#pragma once

#include "txn/history/store.h"
#include "txn/projection/runner.h"

namespace braid::engine {

/// For the heads of all branches. It deletes a search index file, which the next advance of the
/// projections writes again. A failure is left for a later call. Requires: a writer.
void repair_index_files(const history::Store& store, const projection::Runner& projections);

}  // namespace braid::engine
