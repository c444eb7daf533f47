// SPDX-License-Identifier: Apache-2.0
// Decides which blob chunks are reachable, and has the others deleted.
// Threads: one sweep at a time.
#pragma once

#include <functional>
#include <memory>
#include <vector>

#include "fragments/chunk_store.h"
#include "fragments/fragment_store.h"
#include "manifest/root.h"

namespace braid::maintenance {

using Roots = std::vector<std::shared_ptr<const manifest::Root>>;

/// Deletes the chunks that no blob of a readable root and no fragment names. The newest root that
/// `readable` returns must show every commit that was decided before it was called.
/// Requires: as ChunkStore::sweep().
Result<fragments::ChunkStore::Swept> sweep_chunks(fragments::FragmentStore& store,
                                                  const std::function<Result<Roots>()>& readable);

}  // namespace braid::maintenance
