// SPDX-License-Identifier: Apache-2.0
#include "query/algorithms/path_search.h"

#include <algorithm>
#include <cmath>

#include "query/algorithms/dijkstra.h"
#include "query/algorithms/known_names.h"
#include "query/algorithms/subgraph.h"
#include "query/algorithms/undirected_types.h"
#include "query/runtime/graph/element_map.h"
#include "query/runtime/negative_rows.h"
#include "query/runtime/schemaless/lazy_view.h"

namespace braid::algorithms {
namespace {

class OnDemandSearch final : public PathSearch {
 public:
  OnDemandSearch(runtime::GraphView& view, Options options, const SelectedTables& tables)
      : view_(view),
        options_(std::move(options)),
        tables_(tables.nodes),
        types_(options_.types.value_or(std::vector<std::string>())),
        undirected_(view),
        tests_directions_(!options_.is_direction_fixed && !undirected_.empty()),
        reader_(view, tables.edges,
                tests_directions_ ? algebra::Direction::both : options_.direction, types_),
        memory_(view.context().budget) {}

  Result<Element> node_with_id(std::string_view element_id) override {
    for (const TableId table_id : tables_) {
      runtime::TableReader& table = view_.table(table_id);
      const std::string prefix = runtime::GraphView::element_id_prefix(table);
      if (!element_id.starts_with(prefix)) continue;
      BRAID_ASSIGN(const Element node, find_node(view_, table, element_id.substr(prefix.size())));
      BRAID_ASSIGN(const Vertex vertex, vertex_of(node));
      if (vertex != kNoVertex) return node;
    }
    return runtime::kNoElement;
  }

  Result<std::optional<Found>> find(Element source, Element target) override {
    BRAID_ASSIGN(const Vertex from, vertex_of(source));
    BRAID_ASSIGN(const Vertex to, vertex_of(target));
    if (from == kNoVertex || to == kNoVertex) return std::optional<Found>();
    if (search_.reached().empty() || search_.reached().front() != from) search_.restart(from);
    while (!search_.is_settled(to) && !search_.is_done() && search_.next() != to)
      BRAID_TRY(settle_next());
    if (std::isinf(search_.distance(to))) return std::optional<Found>();
    datum::Datum::List path = {datum::Datum::packed(datum::Type::node, target)};
    for (Vertex at = to; at != from; at = search_.parent(at)) {
      path.push_back(datum::Datum::packed(datum::Type::edge, nodes_[at].edge));
      path.push_back(datum::Datum::packed(datum::Type::node, nodes_[search_.parent(at)].element));
    }
    std::ranges::reverse(path);
    return std::optional(Found{search_.distance(to), datum::Datum::path(std::move(path))});
  }

 private:
  struct Node {
    Element element = runtime::kNoElement;
    /// From the parent.
    Element edge = runtime::kNoElement;
    std::size_t first_arc = 0;
    /// Of the table in `tables_`.
    std::uint32_t rank = 0;
    std::uint32_t arcs = 0;
    bool is_selected = false;
    bool has_arcs = false;
  };
  struct Arc {
    Vertex target = 0;
    double weight = 1;
    Element edge = runtime::kNoElement;
  };

  /// kNoVertex if it is not selected.
  Result<Vertex> vertex_of(Element element) {
    if (element == runtime::kNoElement) return kNoVertex;
    const Vertex vertex = vertices_.insert(element, static_cast<Vertex>(nodes_.size()));
    if (vertex == nodes_.size()) {
      const auto table = std::ranges::find(tables_, view_.table_of(element).type().id);
      nodes_.push_back(
          {.element = element, .rank = static_cast<std::uint32_t>(table - tables_.begin())});
      search_.add_vertex();
      if (table == tables_.end()) return kNoVertex;
      BRAID_ASSIGN(nodes_.back().is_selected, is_selected(view_, options_, element));
    }
    return nodes_[vertex].is_selected ? vertex : kNoVertex;
  }

  Result<bool> leads_away(Element edge, Element from) {
    if (!tests_directions_) return true;
    BRAID_ASSIGN(const Element source, view_.end_of(edge, /*is_source=*/true));
    return source == from ? Result<bool>(true) : undirected_.has_edge(edge);
  }

  /// In the order of a Subgraph's arcs, with the lightest of parallel edges first.
  Status read_arcs(Vertex from) {
    constexpr std::size_t kNodeBytes = sizeof(Node) + 64;  // with the maps and the queue
    hops_.clear();
    sorted_.clear();
    BRAID_TRY(reader_.expect(1, 0));
    BRAID_TRY(reader_.append(nodes_[from].element, runtime::kNoElement, hops_));
    for (const runtime::Hop& hop : hops_) {
      BRAID_ASSIGN(const bool is_followed, leads_away(hop.edge, nodes_[from].element));
      if (!is_followed) continue;
      BRAID_ASSIGN(const Vertex target, vertex_of(hop.node));
      if (target == kNoVertex || target == from) continue;
      BRAID_ASSIGN(const double weight, weight_of(view_, Kind::shortest_path, options_, hop.edge));
      sorted_.emplace_back(view_.id(hop.node), Arc{target, weight, hop.edge});
    }
    std::ranges::sort(sorted_, [this](const auto& left, const auto& right) {
      const Arc& a = left.second;
      const Arc& b = right.second;
      if (a.target != b.target) {
        return std::pair(nodes_[a.target].rank, left.first.text()) <
               std::pair(nodes_[b.target].rank, right.first.text());
      }
      if (a.weight != b.weight) return a.weight < b.weight;
      return view_.element_id(a.edge).text() < view_.element_id(b.edge).text();
    });
    nodes_[from].has_arcs = true;
    nodes_[from].first_arc = arcs_.size();
    nodes_[from].arcs = static_cast<std::uint32_t>(sorted_.size());
    for (const auto& [id, arc] : sorted_) arcs_.push_back(arc);
    return memory_.resize((kNodeBytes * (nodes_.size() + hops_.size())) +
                          (sizeof(Arc) * arcs_.capacity()));
  }

  Status settle_next() {
    const Vertex from = search_.next();
    if (!nodes_[from].has_arcs) BRAID_TRY(read_arcs(from));
    search_.settle();
    for (const Arc& arc : std::span(arcs_).subspan(nodes_[from].first_arc, nodes_[from].arcs)) {
      if (search_.relax(from, arc.target, arc.weight)) nodes_[arc.target].edge = arc.edge;
    }
    return view_.context().budget.step(1 + nodes_[from].arcs);
  }

  runtime::GraphView& view_;
  const Options options_;
  const std::vector<TableId> tables_;
  const std::vector<std::string> types_;
  const UndirectedTypes undirected_;
  const bool tests_directions_;
  runtime::EdgeReader reader_;
  datum::Reservation memory_;
  runtime::ElementMap vertices_;
  std::vector<Node> nodes_;
  std::vector<Arc> arcs_;
  Dijkstra search_;
  std::vector<runtime::Hop> hops_;
  /// With the ids of their targets.
  std::vector<std::pair<datum::Datum, Arc>> sorted_;
};

/// Among the edges of the selected types, whatever their ends.
Result<bool> has_negative_weight(runtime::GraphView& view, TableId table_id,
                                 const std::string& weight, const Options& options) {
  runtime::TableReader& table = view.table(table_id);
  const auto key = exec::NegativeRows::key(table_id, weight);
  BRAID_ASSIGN(const auto stored,
               runtime::derived_views(view.context()).get<exec::NegativeRows>(key));
  std::vector<Element> edges;
  for (const table::RowNumber row : stored->rows) {
    BRAID_ASSIGN(const table::NumberedRows* const visible, table.numbered());
    if (visible->is_live(row)) edges.push_back(table.element_of(row));
  }
  if (const auto* const own = view.changes().of_table(runtime::table_position(table.first()))) {
    for (const auto& [edge, draft] : own->rows) edges.push_back(edge);
  }
  for (const Element edge : edges) {
    BRAID_TRY(view.context().budget.step());
    BRAID_ASSIGN(const datum::Datum value, view.property(edge, weight));
    if (!value.is_number() || value.as_real() >= 0) continue;
    if (!options.types || !view.schema().is_schemaless()) return true;
    BRAID_ASSIGN(const auto types, view.labels(edge));
    if (std::ranges::find_first_of(types, *options.types) != types.end()) return true;
  }
  return false;
}

}  // namespace

Result<std::unique_ptr<PathSearch>> PathSearch::open(runtime::GraphView& view, Options options) {
  BRAID_ASSIGN(const SelectedTables tables, read_tables(view, options));
  BRAID_TRY(check_names(view, options));
  // A negative weight beyond the target could shorten the path. The copy refuses a selected one.
  for (const TableId table : tables.edges) {
    if (!options.weight) break;
    BRAID_ASSIGN(const bool is_suspect, has_negative_weight(view, table, *options.weight, options));
    if (!is_suspect) continue;
    BRAID_TRY(Subgraph::read(view, Kind::shortest_path, options, Team(view.context().budget)));
    break;
  }
  return std::unique_ptr<PathSearch>(
      std::make_unique<OnDemandSearch>(view, std::move(options), tables));
}

}  // namespace braid::algorithms
