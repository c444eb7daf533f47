// SPDX-License-Identifier: Apache-2.0
// The values that describe a shortest path: the ids of its nodes, their costs, and a Cypher path.
//
// A projected edge is not an edge of the graph: it may be reversed, combined or computed. The
// Cypher path therefore has virtual edges, each with the weight of its step as `cost`.
// Layer: gds. Threads: one.
#pragma once

#include <unordered_map>

#include "query/gds/algorithm.h"

namespace braid::gds {

class PathValues {
 public:
  /// The arguments outlive it. Requires: NodeIds::check_distinct() has passed.
  PathValues(Session& session, const Selection& selection, const PathTree& tree)
      : session_(session), selection_(selection), tree_(tree) {}

  Datum id(Vertex vertex) const { return selection_.ids().id(selection_.projected()[vertex]); }
  Datum ids(const std::vector<Vertex>& path) const;
  Datum costs(const std::vector<Vertex>& path) const;
  /// Null if the graph lacks one of the nodes.
  Result<Datum> elements(const std::vector<Vertex>& path);

 private:
  /// The node, and the edge from its parent.
  Result<runtime::Hop> hop_to(Vertex vertex);

  Session& session_;
  const Selection& selection_;
  const PathTree& tree_;
  std::unordered_map<Vertex, runtime::Hop> hops_;
};

}  // namespace braid::gds
