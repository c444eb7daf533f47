// SPDX-License-Identifier: Apache-2.0
// Streaming, writing and dropping the properties and edges of a projection.
#include <algorithm>
#include <cmath>

#include <fmt/format.h>

#include "query/gds/call.h"
#include "query/gds/output.h"

namespace braid::gds {
namespace {

using Names = Selection::Names;

Result<Selection> select_part(const Call& call, const Names& labels, const Names& types) {
  BRAID_ASSIGN(Projection::Pointer projection, call.projection());
  BRAID_TRY(call.routine.memory.grow(2 * sizeof(Vertex) * projection->nodes->size()));
  NodeIds& ids = call.session.ids_of(*projection);
  return Selection::of(std::move(projection), ids, labels, types);
}

Datum labels_of_vertex(const NodeSet& nodes, Vertex vertex) {
  Datum::List labels;
  for (const auto& [label, members] : nodes.labels) {
    if (label != kAll && std::ranges::binary_search(members, vertex))
      labels.push_back(Datum::string(label));
  }
  return Datum::list(std::move(labels));
}

/// The nodes with a label that has all of the properties. Every label that the caller names must
/// have them, and of "*" at least one.
Result<Selection> select_owners(const Call& call, const Names& labels, const Names& properties) {
  BRAID_ASSIGN(const Selection all, select_part(call, labels, {}));
  Names owners = all.labels();
  for (const std::string& name : properties) {
    BRAID_TRY(call.routine.budget.poll());
    BRAID_ASSIGN(const NodeProperty* const property, all.property(name));
    const auto lacks_it = [property](const std::string& label) {
      return label != "*" && !property->labels.contains(label);
    };
    if (const auto label = std::ranges::find_if(labels, lacks_it); label != labels.end()) {
      return datum::invalid_argument(
                 fmt::format("the label `{}` has no property `{}` in the projection", *label, name))
          .with("remedy", "leave out that label, or project the property for it");
    }
    std::erase_if(owners, lacks_it);
  }
  if (owners.empty() && !all.labels().empty() && properties.size() > 1) {
    return datum::invalid_argument("no label has all of these properties in the projection")
        .with("remedy", "stream the properties of each label in a separate call");
  }
  return select_part(call, owners, {});
}

/// A missing value is null.
template <bool kHasName>
Status stream_node_properties(const Call& call) {
  Config config = call.config();
  const bool lists_labels = config.flag("listNodeLabels");
  BRAID_TRY(config.finish());
  BRAID_ASSIGN(const Names names, call.names(1, {}));
  BRAID_ASSIGN(const Names labels, call.names(2, {"*"}));
  BRAID_ASSIGN(const Selection selection, select_owners(call, labels, names));
  BRAID_TRY(selection.ids().check_distinct());
  const NodeSet& nodes = *selection.projection().nodes;
  std::vector<const NodeColumn*> columns;
  for (const std::string& name : names) {
    BRAID_ASSIGN(const NodeProperty* const property, selection.property(name));
    columns.push_back(property->values.get());
  }
  call.routine.stream = [=, &nodes,
                         next = std::size_t{0}](Datum::List& row) mutable -> Result<bool> {
    if (next == names.size() * selection.size()) return false;
    const Vertex vertex = selection.projected()[next / names.size()];
    const std::size_t property = next++ % names.size();
    row = {selection.ids().id(vertex), columns[property]->at(vertex),
           lists_labels ? labels_of_vertex(nodes, vertex) : Datum::list({})};
    if (kHasName) row.insert(row.begin() + 1, Datum::string(names[property]));
    return true;
  };
  return Unit{};
}

/// The rows of some edge sets. An undirected edge is returned in both directions.
class EdgeRows {
 public:
  enum class Columns : std::uint8_t { ends, value, name_and_value };

  EdgeRows(Selection selection, Names properties, Columns columns, datum::Budget& budget)
      : selection_(std::move(selection)),
        properties_(std::move(properties)),
        columns_(columns),
        budget_(&budget) {
    if (columns_ == Columns::ends) properties_ = {""};
  }

  Result<bool> operator()(Datum::List& row) {
    for (; type_ < selection_.types().size() && !properties_.empty(); ++type_, next_ = 0) {
      const std::string& type = selection_.types()[type_];
      const EdgeSet& set = selection_.edges(type);
      while (next_ < properties_.size() * static_cast<std::size_t>(set.count())) {
        BRAID_TRY(budget_->step());
        const std::size_t arc = next_ / properties_.size();
        const auto values = set.properties.find(properties_[next_++ % properties_.size()]);
        if (columns_ != Columns::ends && values == set.properties.end()) continue;
        const std::size_t position = set.is_undirected ? arc / 2 : arc;
        Edge edge = set.edges[position];
        if (set.is_undirected && arc % 2 == 1) std::swap(edge.source, edge.target);
        row = {selection_.ids().id(edge.source), selection_.ids().id(edge.target),
               Datum::string(type)};
        if (columns_ == Columns::name_and_value) row.push_back(Datum::string(values->first));
        if (columns_ != Columns::ends) row.push_back(Datum::real(values->second[position]));
        return true;
      }
    }
    return false;
  }

 private:
  Selection selection_;
  Names properties_;
  Columns columns_;
  datum::Budget* budget_;
  std::size_t type_ = 0;
  std::size_t next_ = 0;
};

template <EdgeRows::Columns kColumns>
Status stream_edges(const Call& call) {
  constexpr bool kHasProperties = kColumns != EdgeRows::Columns::ends;
  BRAID_TRY(call.config().finish());
  BRAID_ASSIGN(Names properties, kHasProperties ? call.names(1, {}) : Names());
  BRAID_ASSIGN(const Names types, call.names(kHasProperties ? 2 : 1, {"*"}));
  BRAID_ASSIGN(Selection selection, select_part(call, {}, types));
  BRAID_TRY(selection.ids().check_distinct());
  for (const std::string& name : properties) {
    BRAID_TRY(call.routine.budget.poll());
    const auto has_it = [&](const auto& type) {
      return selection.edges(type).properties.contains(name);
    };
    if (std::ranges::count(types, "*") == 0 || std::ranges::none_of(selection.types(), has_it))
      BRAID_TRY(selection.check_edge_property(name));
  }
  call.routine.stream =
      EdgeRows(std::move(selection), std::move(properties), kColumns, call.routine.budget);
  return Unit{};
}

/// The projected name and the name in the graph of each property to write.
Result<std::vector<std::pair<std::string, std::string>>> renamings(const Datum& given) {
  std::vector<std::pair<std::string, std::string>> out;
  const Error malformed = datum::invalid_argument(
      "`nodeProperties` must be a name, a map from names to new names, or a list of these");
  for (const Datum& item : apoc::items_of(given)) {
    if (item.is(Type::string)) out.emplace_back(item.text(), item.text());
    if (item.is(Type::string)) continue;
    if (!item.is(Type::map)) return malformed;
    for (const auto& [name, renamed] : item.entries()) {
      if (!renamed.is(Type::string) || renamed.text().empty()) return malformed;
      out.emplace_back(name, renamed.text());
    }
  }
  return out;
}

Status write_node_properties(const Call& call) {
  const Stopwatch watch(call.session);
  const Config config = call.config();
  BRAID_TRY(config.finish());
  BRAID_ASSIGN(const auto properties, renamings(call[1]));
  BRAID_ASSIGN(const Names labels, call.names(2, {"*"}));
  BRAID_ASSIGN(const Selection all, select_part(call, labels, {}));
  std::int64_t count = 0;
  Names written;
  for (const auto& [name, stored_name] : properties) {
    BRAID_ASSIGN(const NodeProperty* const property, all.property(name));
    BRAID_ASSIGN(const Selection selection, select_owners(call, labels, {name}));
    BRAID_TRY(call.routine.budget.check_room(property->values->bytes()));
    const NodeColumn values = property->values->gather(selection.projected());
    const char* const number = values.is_real() ? "F64" : "I64";
    Output output(call.session.context(), selection);
    BRAID_TRY(output.check_node_property(
        stored_name, values.is_list() ? fmt::format("[{}]?", number) : fmt::format("{}?", number)));
    BRAID_ASSIGN(const std::int64_t set, output.set_property(stored_name, values));
    output.finish();
    count += set;
    written.push_back(stored_name);
  }
  std::ranges::sort(written);
  return call.emit(make_fields({{"writeMillis", watch.elapsed_ms()},
                                {"graphName", all.projection().name},
                                {"nodeProperties", texts_value(written)},
                                {"propertiesWritten", count},
                                {"configuration", config.effective()}}));
}

Status write_edge_set(const Call& call) {
  const Stopwatch watch(call.session);
  const Config config = call.config();
  BRAID_TRY(config.finish());
  BRAID_ASSIGN(const std::string type, call.text(1));
  const bool has_none = call[2].is(Type::string) && call[2].text().empty();
  BRAID_ASSIGN(const Names names, has_none ? Names() : call.names(2, {}));
  BRAID_ASSIGN(const Selection selection, select_part(call, {"*"}, {type}));
  if (type == "*") return unknown_part("relationship type", type, selection.projection().edges);
  std::vector<std::pair<std::string, std::string>> declared;
  for (const std::string& name : names) {
    BRAID_TRY(call.routine.budget.step());
    BRAID_TRY(selection.check_edge_property(name));
    declared.emplace_back(name, "F64?");
  }
  Output output(call.session.context(), selection);
  BRAID_TRY(output.check_edge_type(type, declared));
  const EdgeSet& set = selection.edges(type);
  runtime::GraphWriter::NewRows kind{selection.types()};
  std::int64_t edges = 0;
  std::int64_t values = 0;
  for (std::size_t i = 0; i < set.edges.size(); ++i) {
    BRAID_TRY(call.routine.budget.step(1 + names.size()));
    Output::Properties properties;
    for (const std::string& name : names) {
      const double value = set.properties.at(name)[i];
      if (!std::isnan(value)) properties.emplace_back(name, Datum::real(value));
    }
    Edge edge = set.edges[i];
    for (int turn = set.is_undirected ? 2 : 1; turn > 0; --turn) {
      BRAID_ASSIGN(const bool is_created, output.create_edge(kind, edge, properties));
      edges += is_created ? 1 : 0;
      values += is_created ? std::ssize(properties) : 0;
      std::swap(edge.source, edge.target);
    }
  }
  output.finish();
  return call.emit(make_fields({{"writeMillis", watch.elapsed_ms()},
                                {"graphName", selection.projection().name},
                                {"relationshipType", type},
                                {"relationshipProperty", names.empty() ? Value() : names.front()},
                                {"relationshipProperties", texts_value(names)},
                                {"relationshipsWritten", edges},
                                {"propertiesWritten", values},
                                {"configuration", config.effective()}}));
}

Status drop_node_properties(const Call& call) {
  Config config = call.config();
  const bool must_exist = config.flag("failIfMissing", true);
  BRAID_TRY(config.finish());
  BRAID_ASSIGN(const Projection::Pointer projection, call.projection());
  BRAID_ASSIGN(const Names given, call.names(1, {}));
  std::set<std::string> names;
  std::int64_t count = 0;
  for (const std::string& name : given) {
    const auto found = projection->properties.find(name);
    if (found == projection->properties.end()) {
      if (must_exist) return unknown_part("node property", name, projection->properties);
    } else if (names.insert(name).second) {
      count += found->second.values->present_count();
    }
  }
  BRAID_TRY(call.session.edit(*projection, [names](Projection& changed) -> Status {
    for (const std::string& name : names) changed.properties.erase(name);
    return Unit{};
  }));
  return call.emit(make_fields({{"graphName", projection->name},
                                {"nodeProperties", texts_value(names)},
                                {"propertiesRemoved", count}}));
}

Status drop_edge_set(const Call& call) {
  BRAID_ASSIGN(const Projection::Pointer projection, call.projection());
  BRAID_ASSIGN(const std::string type, call.text(1));
  const auto found = projection->edges.find(type);
  if (found == projection->edges.end())
    return unknown_part("relationship type", type, projection->edges);
  Value::Object counts;
  for (const auto& [name, values] : found->second->properties)
    append_field(counts, name, found->second->count());
  BRAID_TRY(call.session.edit(*projection, [type](Projection& changed) -> Status {
    changed.edges.erase(type);
    return Unit{};
  }));
  return call.emit(make_fields({{"graphName", projection->name},
                                {"relationshipType", type},
                                {"deletedRelationships", found->second->count()},
                                {"deletedProperties", counts}}));
}

void add_edge_procedures(Registry& registry) {
  using enum Type;
  using enum EdgeRows::Columns;
  const Signature::Field type = {"relationshipType", string};
  const Signature::Field types = {"relationshipTypes"};
  const Signature::Field one = {"relationshipProperty", string};
  const Signature::Field several = {"relationshipProperties"};
  const Signature::Field source = {"sourceNodeId"};
  const Signature::Field target = {"targetNodeId"};
  const Signature::Field number = {"propertyValue", real};
  const auto written = [&](const Signature::Field& properties) {
    return Fields{{"writeMillis", integer},
                  kGraphName,
                  type,
                  properties,
                  {"relationshipsWritten", integer},
                  {"propertiesWritten", integer},
                  kConfiguration};
  };
  // clang-format off
  registry.add({"gds.graph.relationships.stream", {kGraphName, types, kConfiguration}, 1,
                {source, target, type}}, stream_edges<ends>);
  registry.add({"gds.graph.relationshipProperty.stream", {kGraphName, one, types, kConfiguration},
                2, {source, target, type, number}}, stream_edges<value>);
  registry.add({"gds.graph.relationshipProperties.stream",
                {kGraphName, several, types, kConfiguration}, 2,
                {source, target, type, one, number}}, stream_edges<name_and_value>);
  registry.add({"gds.graph.relationship.write", {kGraphName, type, one, kConfiguration}, 2,
                written(one)}, write_edge_set);
  registry.add({"gds.graph.relationshipProperties.write",
                {kGraphName, type, several, kConfiguration}, 3, written(several)}, write_edge_set);
  registry.add({"gds.graph.relationships.drop", {kGraphName, type}, 2,
                {kGraphName, type, {"deletedRelationships", integer}, {"deletedProperties", map}},
                false, Effect::changes}, drop_edge_set);
  // clang-format on
}

}  // namespace

void add_data_procedures(Registry& registry) {
  using enum Type;
  const Signature::Field properties = {"nodeProperties"};
  const Fields selecting = {kGraphName, properties, {"nodeLabels"}, kConfiguration};
  Fields selecting_one = selecting;
  selecting_one[1].type = string;
  // clang-format off
  registry.add({"gds.graph.nodeProperty.stream", selecting_one, 2,
                {{"nodeId"}, {"propertyValue"}, {"nodeLabels", list}}},
               stream_node_properties<false>);
  registry.add({"gds.graph.nodeProperties.stream", selecting, 2,
                {{"nodeId"}, {"nodeProperty", string}, {"propertyValue"}, {"nodeLabels", list}}},
               stream_node_properties<true>);
  registry.add({"gds.graph.nodeProperties.write", selecting, 2,
                {{"writeMillis", integer}, kGraphName, properties, {"propertiesWritten", integer},
                 kConfiguration}}, write_node_properties);
  registry.add({"gds.graph.nodeProperties.drop", {kGraphName, properties, kConfiguration}, 2,
                {kGraphName, properties, {"propertiesRemoved", integer}}, false, Effect::changes},
               drop_node_properties);
  // clang-format on
  add_edge_procedures(registry);
}

}  // namespace braid::gds
