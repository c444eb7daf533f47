// SPDX-License-Identifier: Apache-2.0
#include "query/runtime/graph/edge_reader.h"

#include <algorithm>

#include "query/runtime/graph/changed_rows.h"
#include "query/runtime/schemaless/label_reader.h"
#include "storage/index/edges_by_type.h"

namespace braid::runtime {
namespace {

// The list of a node with fewer edges is searched without a look at the other end.
constexpr std::uint32_t kFewEdges = 16;

state::Direction other_side_of(state::Direction direction) {
  return direction == state::Direction::kOut ? state::Direction::kIn : state::Direction::kOut;
}

}  // namespace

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
                       algebra::Direction direction, std::span<const std::string> types,
                       const algebra::LabelTest* far_labels)
    : graph_(graph) {
  if (graph.schema().is_schemaless()) types_ = types;
  if (far_labels != nullptr && !far_labels->empty()) far_labels_ = far_labels;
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

bool EdgeReader::are_types_read(const Route& route) const {
  const std::optional<ReadSet>& reads = graph_.context().reads;
  const auto is_read = [&](std::string_view type) {
    return reads->covers(route.edges->type().id, type);
  };
  return !reads || (types_.empty() ? is_read({}) : std::ranges::all_of(types_, is_read));
}

// A selection leaves edges out without reading them or their ends. The type of an edge never
// changes, so the read of the node's edges covers it.
EdgeReader::Selected EdgeReader::selectable(const Route& route) const {
  if (types_.empty() && far_labels_ == nullptr) return Selected::none;
  if (!graph_.context().reads || far_labels_ == nullptr) return Selected::all;
  const TableChanges* const ends = graph_.changes().of_table(table_position(route.far->first()));
  if ((ends == nullptr || !(ends->has_deleted || ends->has_relabelled)) &&
      label_reader_ != nullptr && label_reader_->is_covered())
    return Selected::all;
  return types_.empty() ? Selected::none : Selected::types;
}

std::pair<const index::Topology*, EdgeReader::Selected> EdgeReader::narrowest(
    const Route& route) const {
  if (types_.empty() && far_labels_ == nullptr) return {route.topology.get(), Selected::all};
  if (const Selected level = selectable(route); level != Selected::none) {
    for (const Selected each : {level, Selected::types}) {
      if (const auto& view = route.selections[static_cast<std::size_t>(each)].view)
        return {view.get(), each};
    }
  }
  return {route.topology.get(), Selected::none};
}

Status EdgeReader::expect_tests(Route& route, std::size_t edges) {
  constexpr double kEdgesFilteredPerTest = 32;
  constexpr double kEdgesVerifiedPerTest = 2048;
  const Selected level = selectable(route);
  if (level == Selected::none || route.selections[static_cast<std::size_t>(level)].view)
    return Unit{};
  const index::EdgesByType* const stored = route.topology->stored().by_type();
  const index::EdgesByType::Type* const type = stored != nullptr ? stored->find(types_) : nullptr;
  double rows = route.edges->shared_rows()->base()->end();
  if (type == nullptr) {
    rows += route.far->shared_rows()->end();
    return expect_selection(route, level, edges, rows / kEdgesFilteredPerTest);
  }
  rows = static_cast<double>(type->edges);
  if (level == Selected::types || far_labels_ == nullptr ||
      index::passes(*far_labels_, type->labels[route.direction == state::Direction::kIn ? 0 : 1]))
    return expect_selection(route, level, edges, rows / kEdgesVerifiedPerTest);
  BRAID_TRY(expect_selection(route, Selected::types, edges, rows / kEdgesVerifiedPerTest));
  // A test is then one bit of the labels' bitmap, and costs about as much as filtering a few edges.
  return expect_selection(route, level, edges, rows / 4);
}

Status EdgeReader::expect_selection(Route& route, Selected level, std::size_t edges, double cost) {
  LazyView<index::Topology>& selection = route.selections[static_cast<std::size_t>(level)];
  if (selection.view != nullptr) return Unit{};
  const auto key_of = [&] {
    const algebra::LabelTest any;
    return exec::DerivedViews::selected_edges(
        route.edges->type().id, types_, route.direction,
        level == Selected::all && far_labels_ != nullptr ? *far_labels_ : any);
  };
  const table::NumberedRows::Pointer& rows = route.edges->shared_rows();
  const auto cost_of = [&] { return 256 + cost + (rows->end() - rows->base()->end()); };
  BRAID_TRY(selection.expect(edges, graph_.context(), key_of, cost_of));
  if (selection.view != nullptr && rows->has_hidden_rows())
    selection.view = selection.view->restricted(rows);
  return Unit{};
}

Status EdgeReader::expect(std::size_t nodes, double estimated_edges) {
  // Finding the edges of a node costs several lookups. An estimate is trusted only once many nodes
  // have arrived, because a filter or a limit may leave few.
  constexpr std::size_t kLookupsPerNode = 4;
  constexpr std::size_t kManyNodes = 128;
  // In a stored topology, finding the list of a node costs as much as reading so many edges.
  constexpr std::size_t kEdgesPerNode = 16;
  const std::size_t edges =
      nodes < kManyNodes ? 0 : static_cast<std::size_t>(std::min(estimated_edges, 1e12));
  for (Route& route : routes_) {
    BRAID_TRY(count_lookups(route, kLookupsPerNode * nodes + edges));
    if (route.topology == nullptr) continue;
    BRAID_TRY(expect_tests(route, kLookupsPerNode * nodes + edges));
    BRAID_TRY(narrowest(route).first->stored().expect(nodes + edges / kEdgesPerNode));
  }
  return Unit{};
}

AdjacencyLists EdgeReader::lists(bool is_reversed) const {
  AdjacencyLists out;
  for (const Route& route : routes_) {
    const auto [topology, selected] = narrowest(route);
    if (topology == nullptr || selected != Selected::all || !topology->has_lists() ||
        !are_types_read(route) ||
        (route.skips_loops && route.near == route.far && topology->may_have_loops()))
      return {};
    const state::Direction direction =
        is_reversed ? other_side_of(route.direction) : route.direction;
    const index::Topology::Edits& edits = topology->edits(direction);
    const TableReader& near = is_reversed ? *route.far : *route.near;
    const TableReader& far = is_reversed ? *route.near : *route.far;
    out.push_back({topology, direction, near.first(), far.first(), route.edges->first(),
                   far.shared_rows()->end(), topology->stored().offsets(direction),
                   edits.empty() ? nullptr : &edits,
                   near.first() + topology->stored().first_node(direction)});
    BRAID_ASSERT(!out.back().offsets.empty());
  }
  return out;
}

bool EdgeReader::has_dropped() const {
  return std::ranges::any_of(routes_, [this](const Route& route) {
    const auto* const changed = graph_.changes().of_table(table_position(route.edges->first()));
    return route.topology->visible() != nullptr || (changed != nullptr && changed->has_deleted);
  });
}

bool EdgeReader::lists_all_edges_of(std::span<const Element> nodes) {
  const Changes& changes = graph_.changes();
  if (changes.empty()) return true;
  for (Route& route : routes_) {
    if (narrowest(route).second != Selected::all) return false;
    const TableChanges* const changed =
        graph_.changes().of_table(table_position(route.edges->first()));
    for (; changed != nullptr && route.created < changed->created.size(); ++route.created) {
      const Draft& edge = *changes.find(changed->created[route.created]);
      if (types_.empty() || std::ranges::count(types_, edge.labels->front()) > 0)
        linked_.insert(route.direction == state::Direction::kOut ? edge.source : edge.target, 0);
    }
  }
  return linked_.size() == 0 ||
         std::ranges::none_of(nodes, [this](Element node) { return linked_.find(node) == 0; });
}

Status EdgeReader::append_numbered(Route& route, Element node, Element end, std::vector<Hop>& out) {
  const table::RowNumber from = route.near->number_of(node);
  const table::RowNumber to = end == kNoElement ? table::kNoRow : route.far->number_of(end);
  const auto [topology, selected] = narrowest(route);
  BRAID_ASSIGN(const auto range, topology->read(route.direction, from, to, buffer_));
  appended_ = selected;
  if (selected != Selected::all) {
    BRAID_TRY(expect_tests(route, 1 + range.nodes.size()));
    if (narrowest(route).second != selected) return append_numbered(route, node, end, out);
  }
  for (std::size_t i = 0; i < range.nodes.size(); ++i)
    out.push_back({route.far->element_of(range.nodes[i]), route.edges->element_of(range.edges[i])});
  return Unit{};
}

Result<bool> EdgeReader::is_end_smaller(const Route& route, Element node, Element end) {
  if (route.topology != nullptr) {
    BRAID_ASSIGN(const std::uint32_t near,
                 route.topology->degree(route.direction, route.near->number_of(node)));
    BRAID_ASSIGN(const std::uint32_t far,
                 route.topology->degree(other_side_of(route.direction), route.far->number_of(end)));
    return near >= kFewEdges && far < near;
  }
  // Both ends are counted up to a growing limit, which costs no more than the smaller one.
  const table::Image& image = graph_.context().source.image;
  const TableId table = route.edges->type().id;
  for (std::uint64_t limit = kFewEdges;; limit *= 4) {
    BRAID_ASSIGN(const std::uint64_t near,
                 image.estimate_degree(table, route.near->id(node), route.direction, limit));
    if (near < limit) return false;
    BRAID_ASSIGN(
        const std::uint64_t far,
        image.estimate_degree(table, route.far->id(end), other_side_of(route.direction), limit));
    if (far < limit) return true;
  }
}

// An edge between the two is in the lists of both, so either list is enough for the read set. With
// the smaller one, writers that link different nodes to one hub do not conflict.
Status EdgeReader::append_between(Route& route, Element node, Element end, std::vector<Hop>& out) {
  ReadContext& context = graph_.context();
  const TableId table = route.edges->type().id;
  if (route.topology != nullptr && are_types_read(route))
    return append_numbered(route, node, end, out);
  BRAID_ASSIGN(const bool is_reversed, is_end_smaller(route, node, end));
  const state::Direction direction = is_reversed ? other_side_of(route.direction) : route.direction;
  std::string_view from = route.near->id(node);
  std::string_view to = route.far->id(end);
  if (is_reversed) std::swap(from, to);
  if (context.reads) context.reads->add_edges(table, from, direction, types_);
  if (route.topology != nullptr) return append_numbered(route, node, end, out);
  std::size_t lookups = 2;
  const auto visit = [&](const table::AdjacentEdge& found) -> Status {
    ++lookups;
    bool is_match = found.other == to;
    if (found.other.empty()) {
      BRAID_ASSIGN(const table::StoredRow stored, context.source.image.read(table, found.pointer));
      is_match = (direction == state::Direction::kOut ? stored.row.dst : stored.row.src) == to;
    }
    if (is_match) {
      BRAID_ASSIGN(const Element edge, route.edges->adopt(found.id, &found.pointer));
      out.push_back({end, edge});
    }
    return context.budget.step(is_match || found.other.empty() ? 16 : 1);
  };
  BRAID_TRY(context.source.image.edges(table, from, direction, visit));
  return count_lookups(route, lookups);
}

Status EdgeReader::append_stored(Route& route, Element node, Element end, std::vector<Hop>& out) {
  if (end != kNoElement) return append_between(route, node, end, out);
  ReadContext& context = graph_.context();
  const TableId table = route.edges->type().id;
  if (context.reads && !are_types_read(route))
    context.reads->add_edges(table, route.near->id(node), route.direction, types_);
  if (route.topology == nullptr) {
    // Counted beforehand, so that a hub is read through the topology.
    constexpr std::uint64_t kCountedEdgesMax = 1U << 20U;
    BRAID_ASSIGN(const std::uint64_t degree,
                 context.source.image.estimate_degree(table, route.near->id(node), route.direction,
                                                      kCountedEdgesMax));
    BRAID_TRY(count_lookups(route, 1 + degree));
  }
  if (route.topology != nullptr) return append_numbered(route, node, end, out);
  const auto visit = [&](const table::AdjacentEdge& found) -> Status {
    BRAID_ASSIGN(const Element edge, route.edges->adopt(found.id, &found.pointer));
    BRAID_ASSIGN(const Element other,
                 found.other.empty() ? graph_.end_of(edge, route.direction == state::Direction::kIn)
                                     : route.far->adopt(found.other, nullptr));
    out.push_back({other, edge});
    return context.budget.step(16);
  };
  return context.source.image.edges(table, route.near->id(node), route.direction, visit);
}

Status EdgeReader::append_created(const Route& route, Element node, Element end,
                                  std::vector<Hop>& out) {
  const bool is_out = route.direction == state::Direction::kOut;
  created_.clear();
  BRAID_TRY(find_created_edges(graph_, table_position(route.edges->first()), is_out ? node : end,
                               is_out ? end : node, created_));
  for (const Element edge : created_) {
    const Draft& draft = *graph_.changes().find(edge);
    out.push_back({is_out ? draft.target : draft.source, edge});
  }
  return Unit{};
}

Status EdgeReader::keep_wanted(const Route& route, Element node, std::size_t begin, Selected known,
                               std::vector<Hop>& out) {
  const Changes& changes = graph_.changes();
  if (route.skips_loops || !changes.empty()) {
    const auto is_dropped = [&](const Hop& hop) {
      return (route.skips_loops && hop.node == node) || changes.is_deleted(hop.edge);
    };
    out.erase(
        std::remove_if(out.begin() + static_cast<std::ptrdiff_t>(begin), out.end(), is_dropped),
        out.end());
  }
  const auto keep = [&](LabelReader& reader, Element Hop::* tested) -> Status {
    BRAID_TRY(reader.expect(out.size() - begin));
    std::size_t kept = begin;
    for (const Hop hop : std::span(out).subspan(begin)) {
      BRAID_ASSIGN(const bool is_kept, reader.passes(hop.*tested));
      if (is_kept) out[kept++] = hop;
    }
    out.resize(kept);
    return Unit{};
  };
  if (known == Selected::none && !types_.empty() && out.size() > begin) {
    if (type_reader_ == nullptr) {
      algebra::LabelTest any_type;
      for (const std::string& type : types_) any_type.push_back({type});
      type_reader_ = &graph_.label_reader(*route.edges, any_type);
    }
    BRAID_TRY(keep(*type_reader_, &Hop::edge));
  }
  if (known == Selected::all || far_labels_ == nullptr || out.size() == begin) return Unit{};
  if (label_reader_ == nullptr) label_reader_ = &graph_.label_reader(*route.far, *far_labels_);
  return keep(*label_reader_, &Hop::node);
}

Status EdgeReader::append(Element node, Element end, std::vector<Hop>& out) {
  const Changes& changes = graph_.changes();
  const bool has_changes = !changes.empty();
  std::size_t followed = 0;
  const env::ReadAhead ahead([this, node] { return plan_reads(node); });
  for (Route& route : routes_) {
    if (table_position(node) != table_position(route.near->first())) continue;
    if (end != kNoElement && table_position(end) != table_position(route.far->first())) continue;
    if (!changes.is_new(node) && !changes.is_new(end)) {
      const std::size_t begin = out.size();
      appended_ = Selected::none;
      BRAID_TRY(append_stored(route, node, end, out));
      followed += out.size() - begin;
      if (route.skips_loops || has_changes || appended_ != Selected::all)
        BRAID_TRY(keep_wanted(route, node, begin, appended_, out));
    }
    if (!has_changes) continue;
    const std::size_t begin = out.size();
    BRAID_TRY(append_created(route, node, end, out));
    followed += out.size() - begin;
    BRAID_TRY(keep_wanted(route, node, begin, Selected::none, out));
  }
  ReadContext& context = graph_.context();
  ++context.counters.nodes_expanded;
  ++context.counters.single_reads;
  context.counters.edges_followed += followed;
  return context.budget.step(1 + followed);
}

}  // namespace braid::runtime
