// SPDX-License-Identifier: Apache-2.0
// The parsed form of Snapshot::schema(), which likewise needs no further permission.
// Threads: any.
#pragma once

#include "braid/graph.h"
#include "storage/schema/schema.h"

namespace braid::engine {

/// Valid as long as the snapshot.
const schema::Schema& snapshot_schema(const Snapshot& snapshot);
/// Whether a query of the snapshot can embed the text of a vector search.
bool has_embedding_endpoint(const Snapshot& snapshot);

}  // namespace braid::engine
