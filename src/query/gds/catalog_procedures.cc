// SPDX-License-Identifier: Apache-2.0
// Listing and dropping projections, and the functions that read them.
#include <algorithm>

#include <fmt/format.h>

#include "query/gds/call.h"
#include "query/gds/distribution.h"
#include "query/gds/selection.h"

namespace braid::gds {
namespace {

Value::Object schema_of(const Projection& projection, bool has_orientation) {
  Value::Object nodes;
  for (const auto& [label, members] : projection.nodes->labels) {
    Value::Object types;
    for (const auto& [name, property] : projection.properties) {
      if (property.labels.contains(label))
        append_field(types, name, std::string(property.values->type_name()));
    }
    append_field(nodes, label, std::move(types));
  }
  Value::Object edges;
  for (const auto& [type, set] : projection.edges) {
    Value::Object types;
    for (const auto& [name, values] : set->properties) append_field(types, name, "Float");
    if (has_orientation) {
      types = make_fields(
          {{"direction", set->is_undirected ? "UNDIRECTED" : "DIRECTED"}, {"properties", types}});
    }
    append_field(edges, type, std::move(types));
  }
  return make_fields(
      {{"graphProperties", Value::Object()}, {"nodes", nodes}, {"relationships", edges}});
}

Value::Object describe_projection(const Projection& projection, const Scope& scope) {
  const auto nodes = static_cast<double>(projection.nodes->size());
  const double pairs = nodes * (nodes - 1);
  const auto bytes = static_cast<std::int64_t>(projection.bytes());
  return make_fields(
      {{"graphName", projection.name},
       {"database", scope.database},
       {"databaseLocation", "local"},
       {"commit", projection.commit},
       {"configuration", projection.configuration},
       {"nodeCount", std::int64_t{projection.nodes->size()}},
       {"relationshipCount", projection.edge_count()},
       {"schema", schema_of(projection, false)},
       {"schemaWithOrientation", schema_of(projection, true)},
       {"density", pairs > 0 ? static_cast<double>(projection.edge_count()) / pairs : 0.0},
       {"creationTime", projection.created},
       {"modificationTime", projection.modified},
       {"sizeInBytes", bytes},
       {"memoryUsage", fmt::format("{} KiB", bytes / 1024)}});
}

Status list_projections(const Call& call) {
  for (const Projection::Pointer& projection : call.session.list()) {
    if (!call[0].is_null() && call[0].text() != projection->name) continue;
    BRAID_TRY(call.routine.budget.poll());
    std::vector<double> degrees(projection->nodes->size());
    for (const auto& [type, set] : projection->edges) {
      for (const Edge& edge : set->edges) {
        ++degrees[edge.source];
        if (set->is_undirected) ++degrees[edge.target];
      }
    }
    Value::Object row = describe_projection(*projection, call.session.scope());
    append_field(row, "degreeDistribution",
                 distribution_of(std::move(degrees), Summarized::degrees));
    BRAID_TRY(call.emit(row));
  }
  return Unit{};
}

Status drop_projections(const Call& call) {
  const Scope& scope = call.session.scope();
  const auto given = [&call](std::size_t i) { return call[i].is_null() ? "" : call[i].text(); };
  if ((!given(2).empty() && !scope.is_own_database(given(2))) ||
      (!given(3).empty() && given(3) != scope.owner.actor)) {
    return Error(ErrorCode::unsupported,
                 "gds.graph.drop cannot drop the projection of another database or user")
        .with("remedy", "call it as that user, on the graph and branch of the projection");
  }
  if (call[0].is_null()) return call.text(0).error();
  BRAID_ASSIGN(const auto names, call.names(0, {}));
  for (const std::string& name : names) {
    const Result<Projection::Pointer> found = call.session.get(name);
    if (!found && (call[1].is_null() || call[1].is_true())) return found.error();
    if (!found) continue;
    BRAID_TRY(call.session.drop(name));
    BRAID_TRY(call.emit(describe_projection(**found, scope)));
  }
  return Unit{};
}

Status projection_exists(const Call& call) {
  BRAID_ASSIGN(const std::string name, call.text(0));
  return call.emit(
      make_fields({{"graphName", name}, {"exists", call.session.find(name) != nullptr}}));
}

Result<Datum> as_node(Session& session, const Datum& id) {
  if (id.is_null() || id.is(Type::node)) return id;
  BRAID_ASSIGN(const Element node, session.node(id));
  return node == runtime::kNoElement ? Datum() : apoc::node_value(node);
}

Status find_node(const Call& call) {
  BRAID_ASSIGN(Datum node, as_node(call.session, call[0]));
  return call.routine.emit({std::move(node)});
}

Status find_nodes(const Call& call) {
  Datum::List nodes;
  for (const Datum& id : apoc::items_of(call[0])) {
    BRAID_ASSIGN(Datum node, as_node(call.session, id));
    if (!node.is_null()) nodes.push_back(std::move(node));
  }
  return call.routine.emit({call[0].is_null() ? Datum() : Datum::list(std::move(nodes))});
}

Status projected_property(const Call& call) {
  BRAID_ASSIGN(const Projection::Pointer projection, call.projection());
  BRAID_ASSIGN(const std::string name, call.text(2));
  const auto property = projection->properties.find(name);
  if (property == projection->properties.end())
    return unknown_part("node property", name, projection->properties);
  NodeIds& ids = call.session.ids_of(*projection);
  BRAID_ASSIGN(const Vertex vertex, ids.vertex_of(call[1]));
  bool is_selected = vertex != kNoVertex;
  if (!call[3].is_null() && call[3].text() != "*") {
    const auto& labels = projection->nodes->labels;
    const auto label = labels.find(call[3].text());
    if (label == labels.end()) return unknown_part("label", call[3].text(), labels);
    is_selected = std::ranges::binary_search(label->second, vertex);
  }
  return call.routine.emit({is_selected ? property->second.values->at(vertex) : Datum()});
}

}  // namespace

void add_catalog_procedures(Registry& registry) {
  using enum Type;
  Fields described = {kGraphName,
                      {"database", string},
                      {"databaseLocation", string},
                      {"memoryUsage", string},
                      {"sizeInBytes", integer},
                      {"nodeCount", integer},
                      {"relationshipCount", integer},
                      kConfiguration,
                      {"density", real},
                      {"creationTime", date_time},
                      {"modificationTime", date_time},
                      {"schema", map},
                      {"schemaWithOrientation", map},
                      {"commit", string}};
  registry.add({.name = "gds.graph.drop",
                .arguments = {{"graphName"},
                              {"failIfMissing", boolean},
                              {"dbName", string},
                              {"username", string}},
                .required_arguments = 1,
                .results = described,
                .effect = Effect::changes},
               drop_projections);
  described.push_back({"degreeDistribution", map});
  registry.add({"gds.graph.list", {kGraphName}, 0, described}, list_projections);
  const Signature::Field exists = {"exists", boolean};
  registry.add({"gds.graph.exists", {kGraphName}, 1, {kGraphName, exists}}, projection_exists);
  const std::string function(algebra::kFunctionPrefix);
  registry.add({function + "gds.graph.exists", {kGraphName}, 1, {exists}}, projection_exists);
  registry.add({function + "gds.util.asNode", {{"nodeId"}}, 1, {{"node", node}}}, find_node);
  registry.add({function + "gds.util.asNodes", {{"nodeIds", list}}, 1, {{"nodes", list}}},
               find_nodes);
  registry.add({function + "gds.util.nodeProperty",
                {kGraphName, {"nodeId"}, {"propertyKey", string}, {"nodeLabel", string}},
                3,
                {{"value"}}},
               projected_property);
}

}  // namespace braid::gds
