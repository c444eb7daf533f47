// SPDX-License-Identifier: Apache-2.0
#include "query/algorithms/subgraph.h"

#include <algorithm>
#include <string>
#include <utility>

#include <fmt/format.h>

namespace braid::algorithms {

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
  return std::ranges::find_first_of(labels, *options.labels) != labels.end();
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

Subgraph::Subgraph(runtime::GraphView& view, Kind kind, Options options)
    : view_(view),
      kind_(kind),
      options_(std::move(options)),
      stored_vertices_(view.schema().node_types().size()),
      node_memory_(view.context().budget),
      edge_memory_(view.context().budget) {}

Result<std::unique_ptr<const Subgraph>> Subgraph::read(runtime::GraphView& view, Kind kind,
                                                       const Options& options) {
  BRAID_ASSIGN(const SelectedTables tables, read_tables(view, options));
  auto subgraph = std::make_unique<Subgraph>(view, kind, options);
  for (const TableId table : tables.nodes) BRAID_TRY(subgraph->add_nodes(view.table(table)));
  BRAID_TRY(subgraph->add_edges(tables.edges));
  return std::unique_ptr<const Subgraph>(std::move(subgraph));
}

Element Subgraph::edge(Vertex from, Vertex to) const {
  const auto neighbors = digraph_.neighbors(from);
  const auto offset = std::ranges::lower_bound(neighbors, to) - neighbors.begin();
  return edges_[digraph_.begin(from) + static_cast<std::size_t>(offset)];
}

Vertex Subgraph::vertex_of(Element element) const {
  if (view_.changes().is_new(element)) {
    const auto found = created_vertices_.find(element);
    return found == created_vertices_.end() ? kNoVertex : found->second;
  }
  const std::vector<Vertex>& vertices = stored_vertices_[runtime::table_position(element)];
  if (vertices.empty()) return kNoVertex;
  const table::RowNumber row = view_.table_of(element).number_of(element);
  return row < vertices.size() ? vertices[row] : kNoVertex;
}

Vertex Subgraph::find(std::string_view element_id) const {
  const auto found = std::ranges::partition_point(
      nodes_, [&](Element element) { return view_.element_id(element).text() < element_id; });
  if (found == nodes_.end() || view_.element_id(*found).text() != element_id) return kNoVertex;
  return static_cast<Vertex>(found - nodes_.begin());
}

Status Subgraph::add_nodes(runtime::TableReader& table) {
  using Entry = std::pair<std::string_view, Element>;
  datum::Budget& budget = view_.context().budget;
  const runtime::Changes& changes = view_.changes();
  const std::size_t position = runtime::table_position(table.first());
  BRAID_ASSIGN(const table::NumberedRows* const rows, table.numbered());
  datum::Reservation memory(budget);
  std::vector<Entry> entries;
  const auto add = [&](Element element) -> Status {
    BRAID_ASSIGN(const bool is_wanted, is_selected(view_, options_, element));
    if (is_wanted) {
      BRAID_TRY(memory.grow(2 * sizeof(Entry)));
      entries.emplace_back(
          changes.is_new(element) ? std::string_view(changes.find(element)->id) : table.id(element),
          element);
    }
    return budget.step();
  };
  for (table::RowNumber row = 0; row < rows->end(); ++row) {
    if (rows->is_live(row)) BRAID_TRY(add(table.element_of(row)));
  }
  view_.context().counters.rows_scanned += rows->count();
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
  BRAID_TRY(node_memory_.grow(sizeof(Vertex) * rows->end() + sizeof(Element) * entries.size()));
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

Status Subgraph::add_edges(const std::vector<TableId>& tables) {
  const auto types = options_.types.value_or(std::vector<std::string>());
  runtime::EdgeReader reader(view_, tables, options_.direction, types);
  BRAID_TRY(reader.expect(nodes_.size(), static_cast<double>(nodes_.size())));
  digraph_.offsets.reserve(nodes_.size() + 1);
  std::vector<runtime::Hop> hops;
  std::vector<Candidate> candidates;
  for (const Element from : nodes_) {
    hops.clear();
    candidates.clear();
    BRAID_TRY(reader.append(from, runtime::kNoElement, hops));
    for (const runtime::Hop& hop : hops) {
      const Vertex target = vertex_of(hop.node);
      if (target == kNoVertex || (hop.node == from && !sums_weights())) continue;
      candidates.push_back({target, 1, hop.edge});
      if (options_.weight) {
        BRAID_ASSIGN(candidates.back().weight, weight_of(view_, kind_, options_, hop.edge));
      }
    }
    add_arcs(candidates);
    BRAID_TRY(edge_memory_.resize(digraph_.bytes() + sizeof(Element) * edges_.capacity() +
                                  (sizeof(runtime::Hop) + sizeof(Candidate)) * hops.capacity()));
  }
  return Unit{};
}

void Subgraph::add_arcs(std::vector<Candidate>& candidates) {
  const bool keeps_edges = kind_ == Kind::shortest_path;
  // Sorting by weight also fixes the order of floating-point additions.
  std::sort(candidates.begin(), candidates.end(),
            [&](const Candidate& left, const Candidate& right) {
              if (left.target != right.target) return left.target < right.target;
              if (left.weight != right.weight || !keeps_edges) return left.weight < right.weight;
              return view_.element_id(left.edge).text() < view_.element_id(right.edge).text();
            });
  for (std::size_t i = 0; i < candidates.size();) {
    Candidate arc = candidates[i];
    for (++i; i < candidates.size() && candidates[i].target == arc.target; ++i) {
      if (sums_weights()) arc.weight += candidates[i].weight;
    }
    digraph_.add_arc(arc.target, arc.weight);
    if (keeps_edges) edges_.push_back(arc.edge);
  }
  digraph_.finish_vertex();
}

}  // namespace braid::algorithms
