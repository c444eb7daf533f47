// SPDX-License-Identifier: Apache-2.0
// The values that describe a shortest path: the ids of its nodes, their costs, and a Cypher path.
//
// A projected edge is not an edge of the graph: it may be reversed, combined or computed. The
// Cypher path therefore takes, between each two of its nodes, the edge of the graph that fits best.
// Layer: gds. Threads: one.
#pragma once

#include <optional>
#include <unordered_map>

#include "query/gds/algorithm.h"

namespace braid::gds {

class PathValues {
 public:
  /// The arguments outlive it. Requires: NodeIds::check_distinct() has passed.
  PathValues(runtime::Context& context, const Selection& selection, const PathTree& tree,
             std::optional<std::string> weight);

  Datum id(Vertex vertex) const { return selection_.ids().id(selection_.projected()[vertex]); }
  Datum ids(const std::vector<Vertex>& path) const;
  Datum costs(const std::vector<Vertex>& path) const;
  /// Null if the graph lacks one of the nodes, or an edge between two of them.
  Result<Datum> elements(const std::vector<Vertex>& path);

 private:
  /// The node, and the edge from its parent.
  Result<runtime::Hop> hop_to(Vertex vertex);
  /// A lower one fits better.
  Result<int> misfit(Element edge, Element from, double cost);

  runtime::Context& context_;
  const Selection& selection_;
  const PathTree& tree_;
  std::optional<std::string> weight_;
  std::vector<TableId> tables_;
  std::optional<runtime::EdgeReader> reader_;
  std::unordered_map<Vertex, runtime::Hop> hops_;
};

}  // namespace braid::gds
