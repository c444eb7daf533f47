// SPDX-License-Identifier: Apache-2.0
// The source branch has a *bare* node for an endpoint that no source supplies (docs/refresh.md).
// Layer: load.
// Threads: one.
#pragma once

#include <cstdint>
#include <utility>
#include <vector>

#include "txn/history/store.h"
#include "txn/load/suppliers.h"

namespace braid::write {

/// The values of the node once it is bare.
std::vector<std::pair<std::size_t, Value>> bare_values(const schema::RecordType& type,
                                                       table::RowImage node);

/// What the source branch must change. A row without values is deleted.
using SourceEdits = std::vector<table::RowWrite>;

/// Adds the endpoints that the `source` lacks, for the edges that a load has added to `before`.
Result<SourceEdits> endpoints_of_load(const history::Store& store, const table::Image& source,
                                      const table::Image& before, const table::Image& after,
                                      SupplyState& state);
/// Removes what only the `dropped` source has supplied. `state` has that source as it was.
Result<SourceEdits> rows_of_dropped(const history::Store& store, const table::Image& source,
                                    std::uint64_t dropped, SupplyState& state);

}  // namespace braid::write
