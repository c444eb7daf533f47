// SPDX-License-Identifier: Apache-2.0
// The procedure gds.graph.project, which selects by labels and types.
#include <algorithm>
#include <cmath>
#include <limits>
#include <map>
#include <set>

#include <fmt/format.h>

#include "query/algorithms/known_names.h"
#include "query/algorithms/subgraph.h"
#include "query/algorithms/undirected_types.h"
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

/// The sorted labels or types of the graph that the specifications read. Nothing for all.
std::optional<std::vector<std::string>> sources_of(const std::set<std::string>& names) {
  if (names.contains(std::string(kWildcard))) return std::nullopt;
  return std::vector(names.begin(), names.end());
}

std::set<std::string> named_sources(const ElementSpecs& specs) {
  std::set<std::string> names;
  for (const auto& [name, spec] : specs) names.insert(spec.source);
  return names;
}

/// A property is known if one of the labels or types for which it is projected has it.
Status check_projected_properties(runtime::GraphView& graph, Type kind, const ElementSpecs& specs) {
  std::map<std::string, std::set<std::string>> owners;
  for (const auto& [name, spec] : specs) {
    BRAID_TRY(graph.context().budget.step(spec.properties.size()));
    for (const auto& [key, property] : spec.properties) {
      if (property.source != kWildcard) owners[property.source].insert(spec.source);
    }
  }
  for (const auto& [property, names] : owners) {
    BRAID_TRY(graph.context().budget.poll());
    BRAID_TRY(algorithms::check_property(graph, kind, sources_of(names), property));
  }
  return Unit{};
}

Status check_projected_names(runtime::GraphView& graph, const ElementSpecs& labels,
                             const ElementSpecs& types) {
  const auto without_wildcard = [](const ElementSpecs& specs) {
    std::set<std::string> names = named_sources(specs);
    names.erase(std::string(kWildcard));
    return sources_of(names);
  };
  algorithms::Options named;
  named.labels = without_wildcard(labels);
  named.types = without_wildcard(types);
  BRAID_TRY(algorithms::read_tables(graph, named));
  BRAID_TRY(algorithms::check_names(graph, named));
  BRAID_TRY(check_projected_properties(graph, Type::node, labels));
  return check_projected_properties(graph, Type::edge, types);
}

class NativeProjector {
 public:
  NativeProjector(runtime::Context& context, Projection& out)
      : context_(context),
        graph_(context.graph),
        nodes_(graph_),
        undirected_(graph_),
        memory_(context.budget),
        out_(out) {}

  Status read_nodes(const ElementSpecs& specs) {
    selection_.labels = sources_of(named_sources(specs));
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
    std::uint64_t bytes = set.bytes();
    for (const auto& [name, spec] : specs) {
      BRAID_TRY(context_.budget.poll());
      BRAID_ASSIGN(set.labels[name], members_of(spec.source, specs.size() == 1));
      bytes += sizeof(Vertex) * set.labels[name].capacity();
      BRAID_TRY(context_.budget.check_room(bytes));
    }
    set.finish();
    BRAID_TRY(memory_.grow(set.bytes()));
    out_.nodes = held(std::move(set));
    return read_node_properties(specs);
  }

  /// Sets the orientation of `spec`, unless it is given.
  Status read_edges(const std::string& type, ElementSpec& spec, bool validates) {
    BRAID_TRY(context_.budget.poll());
    BRAID_ASSIGN(const ParallelEdges parallel, parallel_edges_of(type, spec));
    selection_.types.reset();
    if (spec.source != kWildcard) selection_.types = {spec.source};
    BRAID_ASSIGN(const auto tables, algorithms::read_tables(graph_, selection_));
    datum::Reservation working(context_.budget);
    const bool tests_edges = !spec.orientation && spec.source == kWildcard && !undirected_.empty();
    const bool wants_elements = tests_edges || !spec.properties.empty();
    BRAID_ASSIGN(algorithms::SelectedEdges read,
                 nodes_.read_edges(tables, selection_, wants_elements, working));
    if (validates) BRAID_TRY(check_no_edge_is_left_out(spec.source));
    if (!spec.orientation) {
      BRAID_ASSIGN(const bool is_undirected,
                   tests_edges ? are_undirected(read.elements) : undirected_.has_type(spec.source));
      spec.orientation = is_undirected ? algebra::Direction::both : algebra::Direction::outgoing;
    }
    EdgeSet set{spec.orientation == algebra::Direction::both, std::move(read.edges), {}};
    for (Edge& edge : set.edges) {
      if (spec.orientation == algebra::Direction::incoming) std::swap(edge.source, edge.target);
    }
    for (const auto& [name, property] : spec.properties) {
      BRAID_TRY(context_.budget.poll());
      BRAID_TRY(working.grow(sizeof(double) * set.edges.size()));
      BRAID_ASSIGN(set.properties[name],
                   edge_values(read.elements, property, parallel.aggregations.at(name)));
    }
    BRAID_ASSIGN(out_.edges[type], finish_edges(std::move(set), parallel, context_.budget));
    return memory_.grow(out_.edges[type]->bytes());
  }

 private:
  /// A projected type has one orientation, so a mixture is refused.
  Result<bool> are_undirected(std::span<const Element> edges) const {
    BRAID_ASSIGN(const std::vector<bool> flags, undirected_.flags_of(edges));
    const auto count = std::count(flags.begin(), flags.end(), true);
    if (count == 0 || count == std::ssize(flags)) return count > 0;
    return datum::invalid_argument("'*' selects both directed and undirected edge types")
        .with("option", "orientation")
        .with("remedy",
              "list the types, so that each keeps its own direction, or state one for all, as in "
              "{ALL: {type: '*', orientation: 'UNDIRECTED'}}");
  }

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
      BRAID_TRY(context_.budget.step(spec.properties.size()));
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
      BRAID_TRY(context_.budget.poll());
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
    const auto add = [&](std::size_t i, const Datum& stored) -> Status {
      const Datum& value = stored.is_null() ? spec.fallback : stored;
      if (column.push_back(value)) return working.resize(2 * column.bytes());
      return algorithms::not_numeric(spec.source, graph_.element_id(owners[i]).text(), column,
                                     value);
    };
    BRAID_TRY(algorithms::read_property(graph_, Type::node, owners, spec.source, add));
    return column.gather(positions);
  }

  Result<std::vector<double>> edge_values(std::span<const Element> edges, const PropertySpec& spec,
                                          Aggregation how) {
    if (spec.source == kWildcard) return std::vector<double>(edges.size(), 1);
    std::vector<double> values(edges.size(), missing_edge_value(spec, how));
    const auto add = [&](std::size_t i, const Datum& value) -> Status {
      if (value.is_null()) return Unit{};
      if (how != Aggregation::count && !value.is_number()) {
        return datum::invalid_argument(
            fmt::format("the property `{}` of the edge `{}` has the type {}; it must be a number",
                        spec.source, graph_.element_id(edges[i]).text(), name_of(value.type())));
      }
      values[i] = how == Aggregation::count ? 1 : value.as_real();
      return Unit{};
    };
    BRAID_TRY(algorithms::read_property(graph_, Type::edge, edges, spec.source, add));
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
  const algorithms::UndirectedTypes undirected_;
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
  apoc::Routine& routine = call.routine;
  BRAID_ASSIGN(const ElementSpecs labels,
               parse_specs(call[1], node_properties, false, routine.memory, routine.budget));
  BRAID_ASSIGN(ElementSpecs types,
               parse_specs(call[2], edge_properties, true, routine.memory, routine.budget));
  BRAID_TRY(check_projected_names(routine.graph, labels, types));
  NativeProjector projector(call.session.context(), projection);
  BRAID_TRY(projector.read_nodes(labels));
  for (auto& [type, spec] : types) BRAID_TRY(projector.read_edges(type, spec, validates));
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
