// SPDX-License-Identifier: Apache-2.0
#include "query/gds/path_values.h"

#include <cmath>

namespace braid::gds {

PathValues::PathValues(runtime::Context& context, const Selection& selection, const PathTree& tree,
                       std::optional<std::string> weight)
    : context_(context), selection_(selection), tree_(tree), weight_(std::move(weight)) {
  for (const schema::EdgeType& type : context.graph.schema().edge_types())
    tables_.push_back(type.id);
}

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

Result<int> PathValues::misfit(Element edge, Element from, double cost) {
  runtime::GraphView& graph = context_.graph;
  bool has_type = false;
  for (const std::string& type : selection_.types()) {
    const std::string& stored = selection_.edges(type).stored_type;
    BRAID_ASSIGN(const bool is_same, graph.has_label(edge, stored));
    has_type = has_type || is_same || stored.empty();
  }
  bool has_cost = true;
  if (weight_) {
    BRAID_ASSIGN(const Datum weight, graph.property(edge, *weight_));
    // The cost is a difference of sums.
    has_cost = weight.is_number() && std::abs(weight.as_real() - cost) <= 1e-9 * cost;
  }
  BRAID_ASSIGN(const Element source, graph.end_of(edge, /*is_source=*/true));
  return (has_type ? 0 : 4) + (has_cost ? 0 : 2) + (source == from ? 0 : 1);
}

Result<runtime::Hop> PathValues::hop_to(Vertex vertex) {
  if (const auto known = hops_.find(vertex); known != hops_.end()) return known->second;
  runtime::Hop best;
  BRAID_ASSIGN(best.node, selection_.ids().element(selection_.projected()[vertex]));
  const Vertex parent = tree_.parents[vertex];
  if (parent == vertex || best.node == runtime::kNoElement) return hops_[vertex] = best;
  const Element from = hops_.at(parent).node;
  if (!reader_)
    reader_.emplace(context_.graph, tables_, algebra::Direction::both,
                    std::span<const std::string>());
  std::vector<runtime::Hop> candidates;
  BRAID_TRY(reader_->expect(1, 0));
  BRAID_TRY(reader_->append(from, best.node, candidates));
  std::optional<std::pair<int, std::string>> least;
  for (const runtime::Hop& candidate : candidates) {
    std::pair<int, std::string> rank;
    if (candidates.size() > 1) {
      BRAID_ASSIGN(rank.first,
                   misfit(candidate.edge, from, tree_.costs[vertex] - tree_.costs[parent]));
      rank.second = context_.graph.element_id(candidate.edge).text();
    }
    if (least && *least <= rank) continue;
    least = std::move(rank);
    best.edge = candidate.edge;
  }
  return hops_[vertex] = best;
}

Result<Datum> PathValues::elements(const std::vector<Vertex>& path) {
  Datum::List list;
  for (const Vertex vertex : path) {
    BRAID_ASSIGN(const runtime::Hop hop, hop_to(vertex));
    if (hop.node == runtime::kNoElement || (!list.empty() && hop.edge == runtime::kNoElement))
      return Datum();
    if (!list.empty()) list.push_back(apoc::edge_value(hop.edge));
    list.push_back(apoc::node_value(hop.node));
  }
  return Datum::path(std::move(list));
}

}  // namespace braid::gds
