// SPDX-License-Identifier: Apache-2.0
// Node-link JSON, as NetworkX, D3, Cytoscape, graphology and vis.js write it.
// Layer: input.
// Threads: as TableSet.
#pragma once

#include <memory>

#include "base/env/spool.h"
#include "formats/input/tabular/open_input.h"

namespace braid::tabular {

/// Returns null if the text is something else.
/// Requires: the text begins with an object, or with an array of Cytoscape's elements.
Result<std::unique_ptr<TableSet>> open_node_link(const std::shared_ptr<const env::Spool>& text,
                                                 const Input& input, load::Warnings& warnings);

}  // namespace braid::tabular
