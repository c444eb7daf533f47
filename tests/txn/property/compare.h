// SPDX-License-Identifier: Apache-2.0
// What a snapshot shows, beside what the model has.
#pragma once

#include <cstddef>
#include <string>

#include "engine/core/snapshot_core.h"
#include "support/sim_time.h"
#include "txn/property/model.h"

namespace braid::model {

/// All rows of a type, by a query.
Result<Table> rows_in(const engine::SnapshotCore& snapshot, const Schema& schema, std::size_t type);

/// "", or the first thing that differs: rows by queries, the export, a random traversal.
std::string difference(const engine::SnapshotCore& snapshot, const Schema& schema,
                       const Graph& graph, env::Xoshiro256& chance);

}  // namespace braid::model
