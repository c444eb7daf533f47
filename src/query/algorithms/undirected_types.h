// SPDX-License-Identifier: Apache-2.0
// The edge types that the plan of the graph's loads records as undirected. Such an edge is stored
// once, from whichever end its file named first.
// Layer: algorithms. Threads: one.
#pragma once

#include <functional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "query/runtime/graph/graph_view.h"

namespace braid::algorithms {

class UndirectedTypes {
 public:
  explicit UndirectedTypes(runtime::GraphView& view);

  bool empty() const { return names_.empty(); }
  /// `type` is spelt as in a pattern.
  bool has_type(const std::string& type) const;
  Result<bool> has_edge(runtime::Element edge) const;
  /// One flag for each edge.
  Result<std::vector<bool>> flags_of(std::span<const runtime::Element> edges) const;

 private:
  runtime::GraphView& view_;
  std::set<std::string, std::less<>> names_;
};

}  // namespace braid::algorithms
