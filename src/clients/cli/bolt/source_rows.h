// SPDX-License-Identifier: Apache-2.0
// Streams the nodes and relationships of a Bolt database into a schemaless graph, as one load.
// Layer: cli. Threads: one.
#pragma once

#include <cstdint>

#include "clients/cli/bolt/bolt_client.h"
#include "engine/operations/call.h"

namespace braid::cli {

struct CopiedRows {
  std::uint64_t nodes = 0;
  std::uint64_t edges = 0;
};

/// Finishes the client's transaction after the last row. `read_set_changed` if the rows contradict
/// each other, which a source without snapshots allows.
Result<CopiedRows> copy_source_rows(ops::Call& call, BoltClient& source, Graph& graph,
                                    const WriteOptions& write);

}  // namespace braid::cli
