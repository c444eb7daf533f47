// SPDX-License-Identifier: Apache-2.0
// The procedure gds.graph.project, which selects by labels and types.
#include <algorithm>
#include <cmath>
#include <limits>

#include <fmt/format.h>

#include "query/algorithms/subgraph.h"
#include "query/gds/call.h"
#include "query/gds/native_spec.h"

namespace braid::gds {
namespace {

using algorithms::SelectedNodes;

/// What a missing value counts as.
double missing_edge_value(const PropertySpec& spec, Aggregation how) {
  if (how == Aggregation::count) return 0;
  if (!spec.fallback.is_null()) return spec.fallback.as_real();
  return how == Aggregation::sum ? 0 : std::numeric_limits<double>::quiet_NaN();
}

Result<ParallelEdges> parallel_edges_of(const std::string& type, const ElementSpec& spec) {
  const Aggregation usual = spec.aggregation.value_or(Aggregation::none);
  ParallelEdges out{usual != Aggregation::none};
  for (const auto& [name, property] : spec.properties) {
    const Aggregation how = out.aggregations[name] = property.aggregation.value_or(usual);
    out.are_combined = out.are_combined || how != Aggregation::none;
    if (property.source == kWildcard && how != Aggregation::count)
      return datum::invalid_argument("the property '*' requires the aggregation COUNT");
  }
  BRAID_TRY(check_aggregations(type, out));
  return out;
}

class NativeProjector {
 public:
  NativeProjector(runtime::Context& context, Projection& out)
      : context_(context),
        graph_(context.graph),
        nodes_(graph_),
        memory_(context.budget),
        out_(out) {}

  Status read_nodes(const ElementSpecs& specs) {
    selection_.labels.emplace();
    for (const auto& [name, spec] : specs) selection_.labels->push_back(spec.source);
    if (std::ranges::count(*selection_.labels, kWildcard) > 0) selection_.labels.reset();
    selection_.types.emplace();
    BRAID_ASSIGN(const auto tables, algorithms::read_tables(graph_, selection_));
    BRAID_TRY(nodes_.read(tables, selection_));
    NodeSet set;
    std::string prefix;
    const runtime::TableReader* last = nullptr;
    for (const Element node : nodes_.elements()) {
      const runtime::TableReader& table = graph_.table_of(node);
      if (std::exchange(last, &table) != &table)
        prefix = runtime::GraphView::element_id_prefix(table);
      set.add(table.type().id, prefix, graph_.id(node).text());
    }
    for (const auto& [name, spec] : specs) {
      BRAID_ASSIGN(set.labels[name], members_of(spec.source, specs.size() == 1));
      if (set.labels[name].empty() && spec.source != kWildcard)
        warn(fmt::format("no node has the label `{}`", spec.source));
      BRAID_TRY(context_.budget.check_room(set.bytes()));
    }
    set.finish();
    BRAID_TRY(memory_.grow(set.bytes()));
    out_.nodes = held(std::move(set));
    return read_node_properties(specs);
  }

  Status read_edges(const std::string& type, const ElementSpec& spec, bool validates) {
    BRAID_ASSIGN(const ParallelEdges parallel, parallel_edges_of(type, spec));
    selection_.types.reset();
    if (spec.source != kWildcard) selection_.types = {spec.source};
    BRAID_ASSIGN(const auto tables, algorithms::read_tables(graph_, selection_));
    datum::Reservation working(context_.budget);
    BRAID_ASSIGN(algorithms::SelectedEdges read,
                 nodes_.read_edges(tables, selection_, !spec.properties.empty(), working));
    if (validates) BRAID_TRY(check_no_edge_is_left_out(spec.source));
    if (read.edges.empty() && spec.source != kWildcard)
      warn(fmt::format("no edge of the type `{}` joins two of the projected nodes", spec.source));
    EdgeSet set{spec.orientation == algebra::Direction::both,
                spec.source == kWildcard ? "" : spec.source,
                std::move(read.edges),
                {}};
    for (Edge& edge : set.edges) {
      if (spec.orientation == algebra::Direction::incoming) std::swap(edge.source, edge.target);
    }
    for (const auto& [name, property] : spec.properties) {
      BRAID_TRY(working.grow(sizeof(double) * set.edges.size()));
      BRAID_ASSIGN(set.properties[name],
                   edge_values(read.elements, property, parallel.aggregations.at(name)));
    }
    BRAID_ASSIGN(out_.edges[type], finish_edges(std::move(set), parallel, context_.budget));
    return memory_.grow(out_.edges[type]->bytes());
  }

 private:
  void warn(std::string text) { context_.warnings.push_back(std::move(text)); }

  Result<std::vector<Vertex>> members_of(const std::string& label, bool is_only) {
    if (is_only || label == kWildcard) return algorithms::all_vertices(nodes_.size());
    std::vector<Vertex> members;
    for (Vertex vertex = 0; vertex < nodes_.size(); ++vertex) {
      BRAID_TRY(context_.budget.step());
      BRAID_ASSIGN(const bool is_member, graph_.has_label(nodes_.elements()[vertex], label));
      if (is_member) members.push_back(vertex);
    }
    return members;
  }

  Status read_node_properties(const ElementSpecs& specs) {
    std::map<std::string, const PropertySpec*> sources;
    for (const auto& [label, spec] : specs) {
      for (const auto& [name, property] : spec.properties) {
        out_.properties[name].labels.insert(label);
        if (sources.try_emplace(name, &property).first->second->shown == property.shown) continue;
        return datum::invalid_argument(fmt::format(
            "two labels project `{}` from different properties or with different defaults", name));
      }
    }
    for (auto& [name, property] : out_.properties) {
      BRAID_ASSIGN(NodeColumn values, node_values(property, *sources[name]));
      BRAID_TRY(memory_.grow(values.bytes()));
      property.values = held(std::move(values));
    }
    return Unit{};
  }

  Result<NodeColumn> node_values(const NodeProperty& property, const PropertySpec& spec) {
    std::vector<Vertex> positions(nodes_.size(), kNoVertex);
    for (const std::string& label : property.labels) {
      for (const Vertex member : out_.nodes->labels.at(label)) positions[member] = 0;
    }
    std::vector<Element> owners;
    for (Vertex vertex = 0; vertex < nodes_.size(); ++vertex) {
      if (positions[vertex] == kNoVertex) continue;
      positions[vertex] = static_cast<Vertex>(owners.size());
      owners.push_back(nodes_.elements()[vertex]);
    }
    datum::Reservation working(context_.budget);
    NodeColumn column;
    bool is_found = owners.empty() || !spec.fallback.is_null();
    const auto add = [&](std::size_t i, const Datum& stored) -> Status {
      const Datum& value = stored.is_null() ? spec.fallback : stored;
      is_found = is_found || !stored.is_null();
      if (column.push_back(value)) return working.resize(2 * column.bytes());
      return algorithms::not_numeric(spec.source, graph_.element_id(owners[i]).text(), column,
                                     value);
    };
    BRAID_TRY(algorithms::read_property(graph_, Type::node, owners, spec.source, add));
    if (!is_found) warn(fmt::format("none of these nodes has the property `{}`", spec.source));
    return column.gather(positions);
  }

  Result<std::vector<double>> edge_values(std::span<const Element> edges, const PropertySpec& spec,
                                          Aggregation how) {
    if (spec.source == kWildcard) return std::vector<double>(edges.size(), 1);
    std::vector<double> values(edges.size(), missing_edge_value(spec, how));
    bool is_found = edges.empty() || !spec.fallback.is_null();
    const auto add = [&](std::size_t i, const Datum& value) -> Status {
      if (value.is_null()) return Unit{};
      is_found = true;
      if (how != Aggregation::count && !value.is_number()) {
        return datum::invalid_argument(
            fmt::format("the property `{}` of the edge `{}` has the type {}; it must be a number",
                        spec.source, graph_.element_id(edges[i]).text(), name_of(value.type())));
      }
      values[i] = how == Aggregation::count ? 1 : value.as_real();
      return Unit{};
    };
    BRAID_TRY(algorithms::read_property(graph_, Type::edge, edges, spec.source, add));
    if (!is_found) warn(fmt::format("none of these edges has the property `{}`", spec.source));
    return values;
  }

  Status check_no_edge_is_left_out(const std::string& type) {
    algorithms::Options everywhere;
    everywhere.types = selection_.types;
    BRAID_ASSIGN(const auto tables, algorithms::read_tables(graph_, everywhere));
    SelectedNodes all(graph_);
    BRAID_TRY(all.read(tables, everywhere));
    datum::Reservation working(context_.budget);
    BRAID_ASSIGN(const auto read, all.read_edges(tables, everywhere, false, working));
    for (const Edge& edge : read.edges) {
      for (const Element end : {all.elements()[edge.source], all.elements()[edge.target]}) {
        if (nodes_.vertex_of(end) != kNoVertex) continue;
        return datum::invalid_argument(
                   fmt::format("an edge of the type `{}` ends at the node `{}`, which is not "
                               "projected; add its label, or omit validateRelationships",
                               type, graph_.element_id(end).text()))
            .with("option", "validateRelationships");
      }
    }
    return Unit{};
  }

  runtime::Context& context_;
  runtime::GraphView& graph_;
  algorithms::Options selection_;
  SelectedNodes nodes_;
  datum::Reservation memory_;
  Projection& out_;
};

Status project_natively(const Call& call) {
  const Stopwatch watch(call.session);
  Projection projection;
  BRAID_ASSIGN(projection.name, call.text(0));
  BRAID_TRY(call.session.check_new(projection.name));
  Config config = call.config();
  const Datum node_properties = config.take("nodeProperties");
  const Datum edge_properties = config.take("relationshipProperties");
  const bool validates = config.flag("validateRelationships");
  BRAID_TRY(config.finish());
  BRAID_ASSIGN(const ElementSpecs labels, parse_specs(call[1], node_properties, false));
  BRAID_ASSIGN(const ElementSpecs types, parse_specs(call[2], edge_properties, true));
  NativeProjector projector(call.session.context(), projection);
  BRAID_TRY(projector.read_nodes(labels));
  for (const auto& [type, spec] : types) BRAID_TRY(projector.read_edges(type, spec, validates));
  config.note("nodeProjection", shown_specs(labels));
  config.note("relationshipProjection", shown_specs(types));
  Value::Object row = projection.configuration = config.effective();
  append_field(row, "graphName", projection.name);
  append_field(row, "nodeCount", std::int64_t{projection.nodes->size()});
  append_field(row, "relationshipCount", projection.edge_count());
  append_field(row, "projectMillis", watch.elapsed_ms());
  BRAID_TRY(call.session.add(std::move(projection)));
  return call.emit(row);
}

}  // namespace

void add_native_projection(Registry& registry) {
  registry.add(
      {.name = "gds.graph.project",
       .arguments = {kGraphName, {"nodeProjection"}, {"relationshipProjection"}, kConfiguration},
       .required_arguments = 3,
       .results = {{"nodeProjection", Type::map},
                   {"relationshipProjection", Type::map},
                   kGraphName,
                   {"nodeCount", Type::integer},
                   {"relationshipCount", Type::integer},
                   {"projectMillis", Type::integer}},
       .effect = Effect::changes},
      project_natively);
}

}  // namespace braid::gds
