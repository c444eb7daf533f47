// SPDX-License-Identifier: Apache-2.0
// Finds the arrays of nodes and edges in a JSON object, and reads their rows as often as needed.
// Layer: input.
// Threads: one at a time.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "formats/input/tabular/graph/graph_builder.h"
#include "formats/input/tabular/graph/spool.h"

namespace braid::tabular::graph {

struct NodeLinkOutline {
  /// Where the arrays begin. Cytoscape can have one array for both.
  std::optional<Place> nodes;
  std::vector<Place> edges;
  std::optional<Place> elements;
};

load::ByteSource bytes_of_spool(std::shared_ptr<const Spool> spool, std::uint64_t offset = 0);

/// Returns false if more text follows the object. Gives the direction, and the members that are
/// left out, to `out`. After an error, `outline` has what was found before it.
Result<bool> outline_node_link(const std::shared_ptr<const Spool>& text, GraphBuilder& out,
                               NodeLinkOutline& outline);

/// Visits each row of the array with its members as attributes, until `visit` returns false. The
/// members of Cytoscape's `data` and of graphology's `attributes` count as the row's own.
Status read_node_link_rows(const std::shared_ptr<const Spool>& text, Place array, GraphBuilder& out,
                           const std::function<Result<bool>(Element&)>& visit);

}  // namespace braid::tabular::graph
