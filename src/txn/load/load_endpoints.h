// SPDX-License-Identifier: Apache-2.0
// Finds the node types of edge endpoints that a load names only by their ids.
// Layer: load.
// Threads: runs on the caller's thread and its crew.
#pragma once

#include <cstdint>
#include <set>
#include <string_view>

#include "storage/table/change_builder.h"
#include "storage/table/edge_tables.h"
#include "storage/table/spill_map.h"
#include "txn/load/load_bad_rows.h"
#include "txn/load/load_rows.h"

namespace braid::write {

inline constexpr std::string_view kAmbiguousEndpointRemedy =
    "name the node type in the record with \"from_type\" or \"to_type\", or for a table with "
    "<from_type> or <to_type>"_refs;

/// Adds the load's nodes of these types to the map.
Status collect_loaded_nodes(const LoadRows& rows, const std::set<const schema::RecordType*>& types,
                            const StepLimits& limits, table::SpillMap& out);

/// Assigns each edge to the table whose node types hold its endpoints, in `image` or in the load
/// itself. Errors: those of table::choose_edge_table() and of the spill file. If `bad_rows` is
/// given and skips rows, it takes the edges that have no such table. That requires a crew of one
/// thread.
Status resolve_endpoint_types(LoadRows& rows, const table::Image& image,
                              const table::BuildOptions& options, const StepLimits& limits,
                              const table::NodeExists& exists_elsewhere = {},
                              BadRows* bad_rows = nullptr);

}  // namespace braid::write
