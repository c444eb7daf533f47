// SPDX-License-Identifier: Apache-2.0
// All labels of a schemaless graph share one set of ids. A table whose label comes from an option
// or from its file name must not update the nodes of another label by accident. Layer: load.
// Threads: the caller of the load.
#pragma once

#include <cstddef>
#include <set>

#include "storage/table/image.h"
#include "txn/load/load_rows.h"

namespace braid::write {

/// Fails if a schemaless node of these sources has the id of a stored node with other labels.
/// The nodes that `exempt` has may have been relabelled.
Status check_implied_labels(const LoadRows& rows, const table::Image& image,
                            const std::set<std::size_t>& sources,
                            const table::Image* exempt = nullptr);

}  // namespace braid::write
