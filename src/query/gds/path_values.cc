// SPDX-License-Identifier: Apache-2.0
#include "query/gds/path_values.h"

namespace braid::gds {

Datum PathValues::ids(const std::vector<Vertex>& path) const {
  Datum::List list;
  for (const Vertex vertex : path) list.push_back(id(vertex));
  return Datum::list(std::move(list));
}

Datum PathValues::costs(const std::vector<Vertex>& path) const {
  Datum::List list;
  for (const Vertex vertex : path) list.push_back(Datum::real(tree_.costs[vertex]));
  return Datum::list(std::move(list));
}

Result<runtime::Hop> PathValues::hop_to(Vertex vertex) {
  if (const auto known = hops_.find(vertex); known != hops_.end()) return known->second;
  runtime::Hop hop;
  BRAID_ASSIGN(hop.node, selection_.ids().element(selection_.projected()[vertex]));
  if (const Vertex parent = tree_.parents[vertex];
      parent != vertex && hop.node != runtime::kNoElement) {
    BRAID_ASSIGN(hop.edge,
                 session_.path_edge(hops_.at(parent).node, hop.node, tree_.steps[vertex]));
  }
  return hops_[vertex] = hop;
}

Result<Datum> PathValues::elements(const std::vector<Vertex>& path) {
  Datum::List list;
  for (const Vertex vertex : path) {
    BRAID_ASSIGN(const runtime::Hop hop, hop_to(vertex));
    if (hop.node == runtime::kNoElement) return Datum();
    if (!list.empty()) list.push_back(apoc::edge_value(hop.edge));
    list.push_back(apoc::node_value(hop.node));
  }
  return Datum::path(std::move(list));
}

}  // namespace braid::gds
