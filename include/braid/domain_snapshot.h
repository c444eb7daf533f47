// SPDX-License-Identifier: Apache-2.0
// A snapshot for reading keys, blobs, queues and time series.
// Layer: core.
// Threads: any.
#pragma once

#include "braid/graph.h"

namespace braid {

/// As Graph::read(), but a caller (caller.h) needs no permission on a branch to get the snapshot.
/// Each read through it is still authorised.
Result<Snapshot> domain_snapshot(const Graph& graph);

}  // namespace braid
