// SPDX-License-Identifier: Apache-2.0
#include "query/algorithms/subgraph.h"

#include <algorithm>
#include <array>
#include <string>
#include <utility>

#include <fmt/format.h>

#include "query/algorithms/dijkstra.h"
#include "query/algorithms/known_names.h"
#include "query/algorithms/undirected_types.h"
#include "query/plan/analysis.h"
#include "query/runtime/graph/changed_rows.h"
#include "query/runtime/schemaless/label_reader.h"

namespace braid::algorithms {
namespace {

using algebra::Direction;

Folding folding_of(Kind kind, const Options& options) {
  using enum Folding::Parallel;
  using enum Folding::Loops;
  switch (kind) {
    case Kind::page_rank:
    case Kind::louvain:
    case Kind::leiden: return {added, once};
    case Kind::degree:
    case Kind::label_propagation: return {kept, twice};
    case Kind::node_similarity: return {options.weight ? added : lightest, once};
    default: return {lightest, dropped};
  }
}

bool is_plain_weight(const datum::Datum& value) {
  return value.is_number() && value.as_real() > 0 && value.as_real() <= kWeightMax;
}

/// The stored nodes that have one of the labels. Null if any node may be selected.
Result<const index::LabelledRows*> labelled_rows(runtime::GraphView& view,
                                                 runtime::TableReader& table,
                                                 const Options& options) {
  if (!options.labels || options.labels->empty() || !view.schema().is_schemaless() ||
      !view.changes().empty())
    return static_cast<const index::LabelledRows*>(nullptr);
  index::LabelTest any;
  for (const std::string& label : *options.labels) any.push_back({label});
  return view.label_reader(table, any).build();
}

}  // namespace

Result<SelectedTables> read_tables(runtime::GraphView& view, const Options& options) {
  BRAID_ASSIGN(SelectedTables tables, select_tables(view.schema(), options));
  if (auto& reads = view.context().reads) {
    for (const TableId table : tables.nodes) reads->add_table(table);
    for (const TableId table : tables.edges) reads->add_table(table);
  }
  std::ranges::sort(tables.nodes, {}, [&](TableId table) {
    return runtime::GraphView::element_id_prefix(view.table(table));
  });
  return tables;
}

Result<bool> is_selected(runtime::GraphView& view, const Options& options, Element element) {
  if (view.changes().is_deleted(element)) return false;
  if (!options.labels || !view.schema().is_schemaless()) return true;
  BRAID_ASSIGN(const auto labels, view.labels(element));
  return std::ranges::any_of(labels, [&options](std::string_view label) {
    return std::binary_search(options.labels->begin(), options.labels->end(), label);
  });
}

Result<double> weight_of(runtime::GraphView& view, Kind kind, const Options& options,
                         Element element) {
  if (!options.weight) return 1.0;
  BRAID_ASSIGN(datum::Datum value, view.property(element, *options.weight));
  if (value.is_null() && options.default_weight)
    value = datum::Datum::real(*options.default_weight);
  std::string problem;
  if (value.is_null()) {
    problem = "is null; set the property, or pass the option `defaultWeight`";
  } else if (!value.is_number()) {
    problem = fmt::format("has the type {}; a weight must be a number", name_of(value.type()));
  } else if (value.as_real() == 0 && kind == Kind::betweenness) {
    problem = "is 0; betweenness requires positive weights";
  } else if (value.as_real() >= 0 && value.as_real() <= kWeightMax) {
    return value.as_real();
  } else {
    problem = fmt::format("is {}; a weight must be from 0 to {}", value.as_real(), kWeightMax);
  }
  BRAID_ASSIGN(const Element source, view.end_of(element, true));
  BRAID_ASSIGN(const Element target, view.end_of(element, false));
  return datum::invalid_argument(fmt::format("the weight `{}` of the edge from `{}` to `{}` {}",
                                             *options.weight, view.element_id(source).text(),
                                             view.element_id(target).text(), problem))
      .with("edge", std::string(view.element_id(element).text()));
}

Result<Element> find_node(runtime::GraphView& view, runtime::TableReader& table,
                          std::string_view id) {
  BRAID_ASSIGN(const Element stored, table.find(id));
  if (stored != runtime::kNoElement && !view.changes().is_deleted(stored)) return stored;
  std::vector<Element> changed;
  BRAID_TRY(find_changed_by_id(view, runtime::table_position(table.first()), id, changed));
  for (const Element node : changed) {
    if (!view.changes().is_deleted(node)) return node;
  }
  return runtime::kNoElement;
}

Status read_property(runtime::GraphView& view, datum::Type type, std::span<const Element> elements,
                     std::string_view name,
                     const std::function<Status(std::size_t, const datum::Datum&)>& use) {
  const std::size_t batch = view.context().options.batch_rows;
  for (std::size_t first = 0; first < elements.size(); first += batch) {
    const auto part = elements.subspan(first, std::min(batch, elements.size() - first));
    BRAID_TRY(view.context().budget.step(part.size()));
    BRAID_ASSIGN(const datum::Column values,
                 view.property(datum::Column(type, {part.begin(), part.end()}), name));
    for (std::size_t i = 0; i < part.size(); ++i) BRAID_TRY(use(first + i, values[i]));
  }
  return Unit{};
}

Error not_numeric(std::string_view property, std::string_view element_id, const NodeColumn& column,
                  const datum::Datum& value) {
  const bool is_numeric = NodeColumn().push_back(value);
  return datum::invalid_argument(
      fmt::format("the property `{}` of the node `{}` has the type {}; it must be {}", property,
                  element_id, name_of(value.type()),
                  is_numeric ? fmt::format("of the type {}, as for other nodes", column.type_name())
                             : "a number, or a list of numbers without nulls"));
}

SelectedNodes::SelectedNodes(runtime::GraphView& view)
    : view_(view),
      stored_vertices_(view.schema().node_types().size()),
      memory_(view.context().budget) {}

Status SelectedNodes::read(const SelectedTables& tables, const Options& options) {
  for (const TableId table : tables.nodes) BRAID_TRY(add_nodes(view_.table(table), options));
  return Unit{};
}

Vertex SelectedNodes::vertex_of(Element element) const {
  if (view_.changes().is_new(element)) {
    const auto found = created_vertices_.find(element);
    return found == created_vertices_.end() ? kNoVertex : found->second;
  }
  const std::vector<Vertex>& vertices = stored_vertices_[runtime::table_position(element)];
  if (vertices.empty()) return kNoVertex;
  const table::RowNumber row = (element & runtime::kLocalBit) == 0
                                   ? runtime::row_number(element)
                                   : view_.table_of(element).number_of(element);
  return row < vertices.size() ? vertices[row] : kNoVertex;
}

Vertex SelectedNodes::find(std::string_view element_id) const {
  const auto found = std::ranges::partition_point(
      nodes_, [&](Element element) { return view_.element_id(element).text() < element_id; });
  if (found == nodes_.end() || view_.element_id(*found).text() != element_id) return kNoVertex;
  return static_cast<Vertex>(found - nodes_.begin());
}

Status SelectedNodes::add_nodes(runtime::TableReader& table, const Options& options) {
  using Entry = std::pair<std::string_view, Element>;
  datum::Budget& budget = view_.context().budget;
  const runtime::Changes& changes = view_.changes();
  const std::size_t position = runtime::table_position(table.first());
  BRAID_ASSIGN(const table::NumberedRows* const rows, table.numbered());
  datum::Reservation memory(budget);
  std::vector<Entry> entries;
  const auto add = [&](Element element) -> Status {
    BRAID_ASSIGN(const bool is_wanted, is_selected(view_, options, element));
    if (is_wanted) {
      BRAID_TRY(memory.grow(2 * sizeof(Entry)));
      entries.emplace_back(
          changes.is_new(element) ? std::string_view(changes.find(element)->id) : table.id(element),
          element);
    }
    return budget.step();
  };
  BRAID_ASSIGN(const index::LabelledRows* const labelled, labelled_rows(view_, table, options));
  for (table::RowNumber row = 0; row < rows->end(); ++row) {
    if (labelled != nullptr) row = labelled->next(row, rows->end());
    if (row == rows->end() || !rows->is_live(row)) continue;
    BRAID_TRY(add(table.element_of(row)));
    ++view_.context().counters.rows_scanned;
  }
  if (const auto changed = changes.tables.find(position); changed != changes.tables.end()) {
    for (const Element element : changed->second.created) BRAID_TRY(add(element));
  }
  if (nodes_.size() + entries.size() >= kNoVertex) {
    return Error(ErrorCode::resource_limit, "too many nodes for an algorithm; select fewer labels")
        .with("resource", "algorithm_nodes")
        .with("limit", kNoVertex - 1);
  }
  if (!std::is_sorted(entries.begin(), entries.end()))
    std::stable_sort(entries.begin(), entries.end());
  BRAID_TRY(memory_.grow(sizeof(Vertex) * rows->end() + sizeof(Element) * entries.size()));
  stored_vertices_[position].assign(rows->end(), kNoVertex);
  nodes_.reserve(nodes_.size() + entries.size());
  for (const auto& [id, element] : entries) {
    Vertex& vertex = changes.is_new(element) ? created_vertices_[element]
                                             : stored_vertices_[position][table.number_of(element)];
    vertex = static_cast<Vertex>(nodes_.size());
    nodes_.push_back(element);
  }
  return Unit{};
}

Result<SelectedEdges> SelectedNodes::read_edges(const SelectedTables& tables,
                                                const Options& options, bool wants_elements,
                                                datum::Reservation& memory) const {
  const auto types = options.types.value_or(std::vector<std::string>());
  runtime::EdgeReader reader(view_, tables.edges, Direction::outgoing, types);
  BRAID_TRY(reader.expect(nodes_.size(), static_cast<double>(nodes_.size())));
  SelectedEdges out;
  std::vector<runtime::Hop> hops;
  for (Vertex source = 0; source < size(); ++source) {
    hops.clear();
    BRAID_TRY(view_.context().budget.step());
    BRAID_TRY(reader.append(nodes_[source], runtime::kNoElement, hops));
    if (const std::size_t needed = out.edges.size() + hops.size(); needed > out.edges.capacity()) {
      const std::size_t room = std::max(needed, 2 * out.edges.capacity());
      BRAID_TRY(memory.grow((room - out.edges.capacity()) *
                            (sizeof(Edge) + (wants_elements ? sizeof(Element) : 0))));
      out.edges.reserve(room);
      if (wants_elements) out.elements.reserve(room);
    }
    for (const runtime::Hop& hop : hops) {
      const Vertex target = vertex_of(hop.node);
      if (target == kNoVertex) continue;
      out.edges.push_back({source, target});
      if (wants_elements) out.elements.push_back(hop.edge);
    }
  }
  return out;
}

Subgraph::Subgraph(runtime::GraphView& view)
    : view_(view),
      nodes_(view),
      edge_memory_(view.context().budget),
      memory_(view.context().budget) {}

Result<std::unique_ptr<const Subgraph>> Subgraph::read(runtime::GraphView& view, Kind kind,
                                                       const Options& options, const Team& team) {
  Options selection = options;
  if (kind == Kind::nearest_neighbors) selection.types.emplace();
  BRAID_ASSIGN(const SelectedTables tables, read_tables(view, selection));
  BRAID_TRY(check_names(view, selection));
  auto out = std::make_unique<Subgraph>(view);
  BRAID_TRY(out->nodes_.read(tables, selection));
  const bool wants_paths = kind == Kind::shortest_path;
  const UndirectedTypes undirected(view);
  const bool reads_directions = !options.is_direction_fixed && !undirected.empty();
  const bool wants_elements = wants_paths || options.weight || reads_directions;
  BRAID_ASSIGN(out->edges_,
               out->nodes_.read_edges(tables, selection, wants_elements, out->edge_memory_));
  out->direction_ = options.direction;
  if (reads_directions) BRAID_TRY(out->read_directions(undirected));
  if (options.weight) BRAID_TRY(out->read_weights(kind, options, out->edge_memory_));
  BRAID_TRY(out->fold_edges(kind, options, team));
  if (!wants_paths) {
    out->edges_ = SelectedEdges();
    out->weights_ = std::vector<double>();
    out->edge_memory_.clear();
  }
  return std::unique_ptr<const Subgraph>(std::move(out));
}

Status Subgraph::read_directions(const UndirectedTypes& undirected) {
  BRAID_ASSIGN(std::vector<bool> flags, undirected.flags_of(edges_.elements));
  const auto count = std::count(flags.begin(), flags.end(), true);
  if (count == std::ssize(flags)) {
    direction_ = Direction::both;
  } else if (count > 0) {
    is_undirected_ = std::move(flags);
  }
  return Unit{};
}

Status Subgraph::read_weights(Kind kind, const Options& options, datum::Reservation& memory) {
  const bool drops_loops = folding_of(kind, options).loops == Folding::Loops::dropped;
  BRAID_TRY(memory.grow(sizeof(double) * edges_.edges.size()));
  weights_.resize(edges_.edges.size(), 1);
  const auto use = [&](std::size_t i, const datum::Datum& value) -> Status {
    if (is_plain_weight(value)) {
      weights_[i] = value.as_real();
    } else if (!drops_loops || edges_.edges[i].source != edges_.edges[i].target) {
      BRAID_ASSIGN(weights_[i], weight_of(view_, kind, options, edges_.elements[i]));
    }
    return Unit{};
  };
  return read_property(view_, datum::Type::edge, edges_.elements, *options.weight, use);
}

Status Subgraph::fold_edges(Kind kind, const Options& options, const Team& team) {
  EdgeList list{edges_.edges, weights_, direction_};
  Folding folding = folding_of(kind, options);
  if (kind == Kind::page_rank) list.direction = algebra::reverse(list.direction);
  if (options.is_directed) {  // a link then weighs 2 if it has edges in both directions
    std::ranges::sort(edges_.edges);
    list.edges = {edges_.edges.begin(), std::ranges::unique(edges_.edges).begin()};
    folding.parallel = Folding::Parallel::added;
  }
  datum::Reservation working(team.budget());
  BRAID_TRY(working.grow(is_undirected_.size() * (sizeof(Edge) + sizeof(double))));
  std::vector<Edge> returning;
  std::vector<double> returning_weights;
  for (std::size_t i = 0; i < is_undirected_.size(); ++i) {
    const Edge edge = edges_.edges[i];
    const bool counts_once = edge.source == edge.target && folding.loops != Folding::Loops::twice;
    if (!is_undirected_[i] || counts_once) continue;
    returning.push_back(edge);
    if (!weights_.empty()) returning_weights.push_back(weights_[i]);
  }
  const std::array lists = {
      list, EdgeList{returning, returning_weights, algebra::reverse(list.direction)}};
  BRAID_ASSIGN(digraph_, fold(nodes_.size(), lists, folding, team, memory_));
  return Unit{};
}

void Subgraph::find_tree_edges(const Dijkstra& search, std::vector<Element>& out) const {
  // `out` first holds positions in `edges_`.
  out.resize(nodes_.size());
  for (const Vertex vertex : search.reached()) out[vertex] = runtime::kNoElement;
  const auto offer = [&](Vertex from, Vertex to, std::size_t edge) {
    if (from == to || search.parent(to) != from) return;
    if (out[to] != runtime::kNoElement) {
      const auto other = static_cast<std::size_t>(out[to]);
      const bool is_better = !weights_.empty() && weights_[edge] != weights_[other]
                                 ? weights_[edge] < weights_[other]
                                 : view_.element_id(edges_.elements[edge]).text() <
                                       view_.element_id(edges_.elements[other]).text();
      if (!is_better) return;
    }
    out[to] = static_cast<Element>(edge);
  };
  for (const Vertex source : search.reached()) {
    for (const Edge& edge : std::ranges::equal_range(edges_.edges, source, {}, &Edge::source)) {
      const auto position = static_cast<std::size_t>(&edge - edges_.edges.data());
      if (direction_ != Direction::incoming) offer(source, edge.target, position);
      if (direction_ != Direction::outgoing ||
          (!is_undirected_.empty() && is_undirected_[position]))
        offer(edge.target, source, position);
    }
  }
  for (const Vertex vertex : std::span(search.reached()).subspan(1))
    out[vertex] = edges_.elements[static_cast<std::size_t>(out[vertex])];
}

}  // namespace braid::algorithms
