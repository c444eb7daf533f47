// SPDX-License-Identifier: Apache-2.0
// The steps of a load that compare its node ids with the graph before its rows are built.
// Layer: load.
// Threads: the caller of the load.
#pragma once

#include <cstddef>
#include <map>

#include "braid/input.h"
#include "txn/load/load_input.h"

namespace braid::write {

/// Adds a node for each endpoint that is neither in `image` nor in the load. `sources` has the
/// options of the sources with InputOptions::create_nodes, by their indexes.
Status create_missing_nodes(const LoadTarget& target, const table::Image& image,
                            const std::map<std::size_t, InputOptions>& sources);

/// Whether the id of a node of a schemaless graph begins with `prefix`.
Result<bool> has_node_with_prefix(const table::Image& image, const std::string& prefix);

}  // namespace braid::write
