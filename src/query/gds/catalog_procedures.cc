// SPDX-License-Identifier: Apache-2.0
// Listing and dropping projections, and the functions that read them.
#include <algorithm>
#include <functional>
#include <map>

#include <fmt/format.h>

#include "query/gds/call.h"
#include "query/gds/distribution.h"
#include "query/gds/selection.h"

namespace braid::gds {
namespace {

Value::Object schema_of(const Projection& projection, bool has_orientation) {
  std::map<std::string_view, Value::Object> by_label;
  for (const auto& [name, property] : projection.properties) {
    for (const std::string& label : property.labels)
      append_field(by_label[label], name, std::string(property.values->type_name()));
  }
  Value::Object nodes;
  for (const auto& [label, members] : projection.nodes->labels)
    append_field(nodes, label, std::move(by_label[label]));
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

Value::Object describe_projection(const Listed& listed) {
  const Projection& projection = *listed.projection;
  const std::string& actor = listed.key.first.actor;
  const auto nodes = static_cast<double>(projection.nodes->size());
  const double pairs = nodes * (nodes - 1);
  const auto bytes = static_cast<std::int64_t>(projection.bytes());
  return make_fields(
      {{"graphName", projection.name},
       {"database", listed.database},
       {"username", actor.empty() ? Value() : Value(actor)},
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

/// An application that finds its fixed name in the list goes on to use or drop that projection. The
/// caller's own projections on other branches and commits are therefore listed only for `*`.
bool is_elsewhere(const Listed& listed, const Scope& scope) {
  return listed.key.first.actor == scope.owner.actor && listed.key.first != scope.owner;
}

Status list_projections(const Call& call) {
  const bool wants_all = !call[0].is_null() && call[0].text() == "*";
  BRAID_ASSIGN(const std::vector<Listed> all, call.session.list());
  for (const Listed& listed : all) {
    const Projection::Pointer& projection = listed.projection;
    const bool has_name = call[0].is_null() || call[0].text() == projection->name;
    if (!wants_all && (!has_name || is_elsewhere(listed, call.session.scope()))) continue;
    BRAID_TRY(call.routine.budget.poll());
    std::vector<double> degrees(projection->nodes->size());
    for (const auto& [type, set] : projection->edges) {
      for (const Edge& edge : set->edges) {
        ++degrees[edge.source];
        if (set->is_undirected) ++degrees[edge.target];
      }
    }
    Value::Object row = describe_projection(listed);
    append_field(row, "degreeDistribution",
                 distribution_of(std::move(degrees), Summarized::degrees));
    BRAID_TRY(call.emit(row));
  }
  return Unit{};
}

/// The arguments of gds.graph.drop. A text is empty if it is not given.
struct DropRequest {
  std::string database;
  std::string actor;
  bool must_exist = true;
};

Status check_drop_request(const DropRequest& request, const Scope& scope) {
  const auto graph_of = [](const std::string& name) {
    return name.substr(0, name.find_first_of("/@"));
  };
  if (!request.database.empty() && graph_of(request.database) != graph_of(scope.database) &&
      !scope.is_own_database(request.database)) {
    return Error(ErrorCode::unsupported,
                 "gds.graph.drop cannot drop the projection of another database")
        .with("remedy", "call it on that graph, with the `database` that gds.graph.list shows");
  }
  if (request.actor.empty() || request.actor == scope.owner.actor) return Unit{};
  BRAID_ASSIGN(const bool is_allowed, scope.is_administrator());
  if (is_allowed) return Unit{};
  return Error(ErrorCode::denied, "only an administrator can drop the projection of another user")
      .with("action", "admin");
}

/// The projections with this name that the request may mean.
Result<std::vector<Listed>> drop_candidates(const Session& session, const std::string& name,
                                            const DropRequest& request) {
  const Scope& scope = session.scope();
  BRAID_ASSIGN(std::vector<Listed> all, session.list());
  const auto is_here = [&scope](const Listed& each) {
    return each.key.first.branch == scope.owner.branch &&
           each.key.first.commit == scope.owner.commit;
  };
  const auto is_own = [&](const Listed& each) { return each.key.first.actor == scope.owner.actor; };
  std::erase_if(all, [&](const Listed& each) {
    if (each.key.second != name) return true;
    if (!request.actor.empty() && each.key.first.actor != request.actor) return true;
    // A program that merely clears its fixed name must not end the work of another.
    if (request.actor.empty() && !request.must_exist && !is_own(each)) return true;
    if (request.database.empty()) return is_elsewhere(each, scope);
    return each.database != request.database &&
           !(is_here(each) && scope.is_own_database(request.database));
  });
  const auto prefer = [&all](const auto& is_better) {
    if (std::ranges::any_of(all, is_better)) std::erase_if(all, std::not_fn(is_better));
  };
  prefer([&](const Listed& each) { return each.database == request.database; });
  prefer(is_own);
  if (!request.actor.empty()) prefer(is_here);
  return all;
}

Error ambiguous_projection(const std::vector<Listed>& candidates) {
  const Listed& first = candidates.front();
  return Error(ErrorCode::bad_request, fmt::format("{} projections have the name `{}`",
                                                   candidates.size(), first.key.second))
      .with("remedy", fmt::format("add the `database` and `username` that gds.graph.list shows, as "
                                  "in gds.graph.drop('{}', true, '{}', '{}')",
                                  first.key.second, first.database, first.key.first.actor));
}

Status drop_projections(const Call& call) {
  const Scope& scope = call.session.scope();
  const auto given = [&call](std::size_t i) {
    return std::string(call[i].is_null() ? "" : call[i].text());
  };
  const DropRequest request{given(2), given(3), call[1].is_null() || call[1].is_true()};
  BRAID_TRY(check_drop_request(request, scope));
  if (call[0].is_null()) return call.text(0).error();
  BRAID_ASSIGN(const auto names, call.names(0, {}));
  for (const std::string& name : names) {
    BRAID_TRY(call.routine.budget.poll());
    BRAID_ASSIGN(const std::vector<Listed> found, drop_candidates(call.session, name, request));
    if (found.size() > 1) return ambiguous_projection(found);
    if (found.empty() && request.must_exist)
      return no_projection(name, request.database.empty() ? scope.database : request.database);
    if (found.empty()) continue;
    BRAID_TRY(call.session.drop(found.front().key));
    BRAID_TRY(call.emit(describe_projection(found.front())));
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
                      {"commit", string},
                      {"username", string}};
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
