// SPDX-License-Identifier: Apache-2.0
#include "query/runtime/graph/edge_reader.h"

#include <algorithm>

namespace braid::runtime {

Result<std::shared_ptr<const index::Topology>> topology_of(GraphView& graph, TableReader& edges) {
  ReadContext& context = graph.context();
  const schema::EdgeType& type = *edges.edge_type();
  auto topology = context.source.views.topology(context.source.image, type,
                                                [&context] { return context.budget.poll(); });
  context.has_unfinished_view = !topology;
  if (!topology) return topology;
  for (TableReader* reader : {&edges, &graph.table_at(type.from), &graph.table_at(type.to)})
    BRAID_TRY(reader->numbered());
  return topology;
}

EdgeReader::EdgeReader(GraphView& graph, std::span<const TableId> tables,
                       algebra::Direction direction, std::span<const std::string> types)
    : graph_(graph) {
  if (graph.schema().is_schemaless()) types_ = types;
  for (const TableId table : tables) {
    TableReader& edges = graph.table(table);
    TableReader* const sources = &graph.table_at(edges.edge_type()->from);
    TableReader* const targets = &graph.table_at(edges.edge_type()->to);
    if (direction != algebra::Direction::incoming) {
      routes_.push_back({&edges, sources, targets, state::Direction::kOut});
    }
    if (direction != algebra::Direction::outgoing) {
      routes_.push_back(
          {&edges, targets, sources, state::Direction::kIn, direction == algebra::Direction::both});
    }
  }
}

Status EdgeReader::count_lookups(Route& route, std::size_t lookups) {
  if (route.topology != nullptr) return Unit{};
  ReadContext& context = graph_.context();
  const TableId table = route.edges->type().id;
  if (context.source.views.cached_topology(table) ||
      route.meter.is_view_due(table, lookups, context)) {
    BRAID_ASSIGN(route.topology, topology_of(graph_, *route.edges));
  }
  return Unit{};
}

Status EdgeReader::expect(std::size_t nodes, double estimated_edges) {
  // Finding the edges of a node costs several lookups. An estimate is trusted only once many nodes
  // have arrived, because a filter or a limit may leave few.
  constexpr std::size_t kLookupsPerNode = 4;
  constexpr std::size_t kManyNodes = 128;
  std::size_t lookups = kLookupsPerNode * nodes;
  if (nodes >= kManyNodes) lookups += static_cast<std::size_t>(std::min(estimated_edges, 1e12));
  for (Route& route : routes_) BRAID_TRY(count_lookups(route, lookups));
  return Unit{};
}

AdjacencyLists EdgeReader::lists(bool is_reversed) const {
  AdjacencyLists out;
  if (!types_.empty() || graph_.context().reads) return out;
  for (const Route& route : routes_) {
    const index::FragmentTopology* const plain = route.topology ? route.topology->plain() : nullptr;
    if (plain == nullptr || (route.skips_loops && route.near == route.far && plain->has_loops()))
      return {};
    const bool is_out = (route.direction == state::Direction::kOut) != is_reversed;
    const state::Direction direction = is_out ? state::Direction::kOut : state::Direction::kIn;
    const TableReader& near = is_reversed ? *route.far : *route.near;
    const TableReader& far = is_reversed ? *route.near : *route.far;
    out.push_back({plain, direction, near.first(), far.first(), route.edges->first(),
                   far.shared_rows()->end(), plain->offsets(direction)});
    BRAID_ASSERT(!out.back().offsets.empty());
  }
  return out;
}

void EdgeReader::append_numbered(const Route& route, Element node, Element end,
                                 std::vector<Hop>& out) {
  const table::RowNumber from = route.near->number_of(node);
  const table::RowNumber to = end == kNoElement ? table::kNoRow : route.far->number_of(end);
  const auto add = [&](table::RowNumber other, table::RowNumber edge) {
    out.push_back({route.far->element_of(other), route.edges->element_of(edge)});
  };
  if (const index::FragmentTopology* const plain = route.topology->plain()) {
    const auto range = plain->range(route.direction, from);
    auto at = range.nodes.begin();
    if (end != kNoElement) at = std::lower_bound(at, range.nodes.end(), to);
    for (; at != range.nodes.end() && *at <= to; ++at) {
      add(*at, range.edges[static_cast<std::size_t>(at - range.nodes.begin())]);
    }
    return;
  }
  neighbors_.clear();
  route.topology->neighbors(route.direction, from, neighbors_);
  for (const index::Neighbor& neighbor : neighbors_) {
    if (end == kNoElement || neighbor.node == to) add(neighbor.node, neighbor.edge);
  }
}

Status EdgeReader::append_stored(Route& route, Element node, Element end, std::vector<Hop>& out) {
  ReadContext& context = graph_.context();
  const TableId table = route.edges->type().id;
  if (context.reads) context.reads->add_edges(table, route.near->id(node), route.direction);
  if (route.topology != nullptr) {
    append_numbered(route, node, end, out);
    return Unit{};
  }
  std::size_t lookups = 1;
  const auto visit = [&](const table::AdjacentEdge& found) -> Status {
    ++lookups;
    if (end != kNoElement && !found.other.empty() && found.other != route.far->id(end)) {
      return Unit{};
    }
    BRAID_ASSIGN(const Element edge, route.edges->adopt(found.id, &found.pointer));
    BRAID_ASSIGN(const Element other,
                 found.other.empty() ? graph_.end_of(edge, route.direction == state::Direction::kIn)
                                     : route.far->adopt(found.other, nullptr));
    if (end == kNoElement || other == end) out.push_back({other, edge});
    return context.budget.step(16);
  };
  BRAID_TRY(context.source.image.edges(table, route.near->id(node), route.direction, visit));
  return count_lookups(route, lookups);
}

void EdgeReader::append_created(const Route& route, Element node, Element end,
                                std::vector<Hop>& out) {
  Changes& changes = graph_.changes();
  const auto& edges_of = changes.tables[table_position(route.edges->first())].edges_of;
  const std::size_t side = route.direction == state::Direction::kOut ? 0 : 1;
  auto edges = edges_of[side].find(node);
  if (edges == edges_of[side].end()) return;
  if (end != kNoElement) {  // search the shorter list
    const auto arriving = edges_of[1 - side].find(end);
    if (arriving == edges_of[1 - side].end()) return;
    if (arriving->second.size() < edges->second.size()) edges = arriving;
  }
  for (const Element edge : edges->second) {
    const Draft& draft = *changes.find(edge);
    const Element far = side == 0 ? draft.target : draft.source;
    const Element near = side == 0 ? draft.source : draft.target;
    if (near == node && (end == kNoElement || far == end)) out.push_back({far, edge});
  }
}

Result<bool> EdgeReader::is_wanted(Element edge) {
  if (graph_.changes().is_deleted(edge)) return false;
  if (types_.empty()) return true;
  BRAID_ASSIGN(const auto type, graph_.labels(edge));
  return std::find_first_of(types_.begin(), types_.end(), type.begin(), type.end()) != types_.end();
}

Status EdgeReader::append(Element node, Element end, std::vector<Hop>& out) {
  const Changes& changes = graph_.changes();
  const bool has_changes = !changes.drafts.empty();
  std::size_t followed = 0;
  for (Route& route : routes_) {
    if (table_position(node) != table_position(route.near->first())) continue;
    if (end != kNoElement && table_position(end) != table_position(route.far->first())) continue;
    std::size_t kept = out.size();
    if (!changes.is_new(node) && !changes.is_new(end))
      BRAID_TRY(append_stored(route, node, end, out));
    if (has_changes) append_created(route, node, end, out);
    followed += out.size() - kept;
    if (!route.skips_loops && !has_changes && types_.empty()) continue;
    for (std::size_t i = kept; i < out.size(); ++i) {
      BRAID_ASSIGN(const bool is_kept, is_wanted(out[i].edge));
      if (is_kept && !(route.skips_loops && out[i].node == node)) out[kept++] = out[i];
    }
    out.resize(kept);
  }
  ReadContext& context = graph_.context();
  ++context.counters.nodes_expanded;
  context.counters.edges_followed += followed;
  return context.budget.step(1 + followed);
}

}  // namespace braid::runtime
