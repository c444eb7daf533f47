// SPDX-License-Identifier: Apache-2.0
// Projections of rows. For the aggregate function gds.graph.project, each row adds a source, and
// perhaps a target with an edge to it. gds.graph.project.cypher runs one query for the nodes, and
// then one for the edges. Nodes are numbered as they arrive, and sorted at the end.
#include <algorithm>
#include <array>
#include <cmath>
#include <limits>
#include <set>
#include <unordered_map>

#include <fmt/format.h>

#include "base/util/similar_name.h"
#include "query/algorithms/subgraph.h"
#include "query/apoc/inner_statements.h"
#include "query/datum/convert.h"
#include "query/gds/call.h"
#include "query/gds/edge_set_builder.h"
#include "query/runtime/graph/element_map.h"
#include "query/runtime/inner_run.h"

namespace braid::gds {
namespace {

constexpr std::string_view kAggregateName = "gds.graph.project";
constexpr double kMissingValue = std::numeric_limits<double>::quiet_NaN();

/// The fourth argument. The arrays are for the source and the target.
struct RowData {
  std::array<Datum, 2> labels;
  std::array<Datum, 2> properties;
  Datum type;
  Datum edge_properties;

  static Result<RowData> of(const Datum& given) {
    if (given.is_null()) return RowData{};
    RowData out;
    const std::array<std::pair<std::string_view, Datum*>, 6> places = {
        {{"sourceNodeLabels", out.labels.data()},
         {"targetNodeLabels", &out.labels[1]},
         {"sourceNodeProperties", out.properties.data()},
         {"targetNodeProperties", &out.properties[1]},
         {"relationshipType", &out.type},
         {"relationshipProperties", &out.edge_properties}}};
    // Most rows spell every key exactly, and need no Config.
    std::size_t found = 0;
    for (const auto& [key, place] : places) {
      const Datum* const value = given.is(Type::map) ? given.find(key) : nullptr;
      if (value != nullptr) *place = *value;
      found += value != nullptr ? 1 : 0;
    }
    if (given.is(Type::map) && found == given.entries().size()) return out;
    Config config(given, fmt::format("the fourth argument of {}", kAggregateName));
    for (const auto& [key, place] : places) *place = config.take(key);
    BRAID_TRY(config.finish());
    return out;
  }
};

class ProjectionBuilder {
 public:
  ProjectionBuilder(Session& session, std::string name)
      : session_(session),
        graph_(session.context().graph),
        watch_(session),
        memory_(session.context().budget) {
    out_.name = std::move(name);
  }

  const std::string& name() const { return out_.name; }

  /// Requires: all options of `config` have been read.
  Status configure(const Config& config, const std::vector<std::string>& undirected_types) {
    BRAID_TRY(session_.check_new(out_.name));
    undirected_.insert(undirected_types.begin(), undirected_types.end());
    out_.configuration = config.effective();
    return config.finish();
  }

  Status add_row(const Datum& source, const Datum& target, const RowData& data) {
    if (source.is_null()) {
      return datum::invalid_argument(
          "the source of gds.graph.project is null; filter such rows out first");
    }
    BRAID_ASSIGN(const Vertex from, add_node(source, data.labels[0], data.properties[0]));
    if (target.is_null()) return Unit{};
    BRAID_ASSIGN(const Vertex to, add_node(target, data.labels[1], data.properties[1]));
    return add_edge({from, to}, data);
  }

  /// Adds no node. Returns false, and adds no edge either, unless it has both ends.
  Result<bool> join(const Datum& source, const Datum& target, const RowData& data) {
    takes_nodes_ = false;
    BRAID_ASSIGN(const Vertex from, resolve(source));
    BRAID_ASSIGN(const Vertex to, resolve(target));
    if (from == kNoVertex || to == kNoVertex) return false;
    BRAID_TRY(add_edge({from, to}, data));
    return true;
  }

  Result<Value::Object> finish() && {
    BRAID_ASSIGN(const std::vector<Vertex> vertices, finish_nodes());
    for (const std::string& type : undirected_) {
      if (type == "*" || edges_.contains(type) || edges_.empty()) continue;
      const Error error = datum::invalid_argument(fmt::format(
          "`undirectedRelationshipTypes` names `{}`, but no row has that `relationshipType`",
          type));
      return base::suggesting(error, type, edges_,
                              [](const auto& entry) { return std::string_view(entry.first); });
    }
    if (edges_.empty()) edges_[std::string(kAll)] = {};
    for (auto& [type, set] : edges_) {
      set.is_undirected = undirected_.contains("*") || undirected_.contains(type);
      for (Edge& edge : set.edges) edge = {vertices[edge.source], vertices[edge.target]};
      // A property without any value is probably misspelt, so no algorithm may find it.
      std::erase_if(set.properties, [this](const auto& entry) {
        return !given_edge_properties_.contains(entry.first);
      });
      BRAID_TRY(budget().poll());
      BRAID_TRY(budget().check_room(set.bytes()));
      for (auto& [key, values] : set.properties) values.resize(set.edges.size(), kMissingValue);
      BRAID_ASSIGN(out_.edges[type], finish_edges(std::move(set), {}, budget()));
    }
    Value::Object result = make_fields({{"graphName", out_.name},
                                        {"nodeCount", std::int64_t{out_.nodes->size()}},
                                        {"relationshipCount", out_.edge_count()},
                                        {"projectMillis", watch_.elapsed_ms()},
                                        {"configuration", out_.configuration}});
    if (const Value* const query = columnar::find_field(out_.configuration, "query"))
      append_field(result, "query", *query);
    BRAID_TRY(session_.add(std::move(out_)));
    return result;
  }

 private:
  struct Node {
    /// kNoElement for an integer that is the id of no node.
    Element element = runtime::kNoElement;
    std::int64_t number = 0;
    bool has_labels = false;
    bool has_properties = false;
  };
  struct Property {
    NodeColumn values;
    std::vector<Vertex> owners;
  };

  datum::Budget& budget() const { return session_.context().budget; }

  Result<Vertex> intern(Node node) {
    constexpr std::size_t kNodeBytes = 128;
    const auto next = static_cast<Vertex>(nodes_.size());
    const bool is_number = node.element == runtime::kNoElement;
    static_assert(kNoVertex == runtime::ElementMap::kAbsent);
    if (!takes_nodes_) return is_number ? kNoVertex : by_element_.find(node.element);
    const Vertex vertex = is_number ? next : by_element_.insert(node.element, next);
    if (vertex != next) return vertex;
    if (!is_number) BRAID_TRY(graph_.check_exists(node.element));
    nodes_.push_back(node);
    BRAID_TRY(memory_.grow(kNodeBytes));
    return vertex;
  }

  Result<Vertex> resolve(const Datum& value) {
    if (value.is(Type::node)) return intern({value.bits()});
    if (value.is(Type::string)) {
      BRAID_ASSIGN(const Element node, node_with_id(graph_, value));
      if (node != runtime::kNoElement) return intern({node});
      return datum::invalid_argument(fmt::format("no node has the id `{}`", value.text()));
    }
    if (!value.is(Type::integer) || value.bits() < 0)
      return datum::wrong_type(kAggregateName, "a Node, its id or an integer of at least 0", value);
    const auto [known, is_new] = by_number_.try_emplace(value.bits(), kNoVertex);
    if (!is_new) return known->second;
    Node node{.number = value.bits()};
    if (session_.context().takes_integer_ids) {
      BRAID_ASSIGN(node.element, node_with_id(graph_, value));
    }
    BRAID_ASSIGN(known->second, intern(node));
    return known->second;
  }

  /// The first row that gives a node labels, or properties, decides them.
  Result<Vertex> add_node(const Datum& value, const Datum& labels, const Datum& properties) {
    BRAID_ASSIGN(const Vertex vertex, resolve(value));
    if (!labels.is_null() && !nodes_[vertex].has_labels) BRAID_TRY(add_labels(vertex, labels));
    if (properties.is_null() || nodes_[vertex].has_properties) return vertex;
    if (!properties.is(Type::map))
      return datum::wrong_type(kAggregateName, "a Map of node properties", properties);
    nodes_[vertex].has_properties = !properties.entries().empty();
    BRAID_TRY(budget().step(properties.entries().size()));
    for (const auto& [key, number] : properties.entries()) {
      Property& property = properties_[key];
      const std::uint64_t before = property.values.bytes();
      if (!property.values.push_back(number))
        return algorithms::not_numeric(key, name_of_node(vertex), property.values, number);
      property.owners.push_back(vertex);
      const std::uint64_t after = std::max(before, property.values.bytes());
      BRAID_TRY(memory_.grow((2 * (after - before)) + sizeof(Vertex)));
    }
    return vertex;
  }

  Status add_labels(Vertex vertex, const Datum& given) {
    std::optional<std::vector<std::string>> names = strings_in(given);
    if (given.is(Type::boolean)) names.emplace();
    if (given.is_true() && nodes_[vertex].element != runtime::kNoElement) {
      BRAID_ASSIGN(const auto own, graph_.labels(nodes_[vertex].element));
      names->assign(own.begin(), own.end());
    }
    if (!names) return datum::wrong_type(kAggregateName, "a label or a list of labels", given);
    nodes_[vertex].has_labels = !names->empty();
    BRAID_TRY(budget().step(names->size()));
    for (const std::string& label : *names) labels_[label].push_back(vertex);
    return memory_.grow(2 * sizeof(Vertex) * names->size());
  }

  Status add_edge(Edge edge, const RowData& data) {
    if (!data.type.is_null() && !data.type.is(Type::string))
      return datum::wrong_type("`relationshipType`", "a String", data.type);
    const std::string_view type =
        data.type.is_null() || data.type.text() == "*" ? kAll : data.type.text();
    auto found = edges_.find(type);
    if (found == edges_.end()) found = edges_.try_emplace(std::string(type)).first;
    EdgeSet& set = found->second;
    if (const Datum& given = data.edge_properties; !given.is_null()) {
      if (!given.is(Type::map))
        return datum::wrong_type("`relationshipProperties`", "a Map", given);
      for (const auto& [key, value] : given.entries()) {
        if (!value.is_null() && !value.is_number())
          return datum::wrong_type(fmt::format("the edge property `{}`", key), "a number", value);
        std::vector<double>& values = set.properties[key];
        const std::size_t added = set.edges.size() + 1 - values.size();
        BRAID_TRY(budget().step(added));
        BRAID_TRY(memory_.grow(2 * sizeof(double) * added));
        if (!value.is_null() && (values.empty() || std::isnan(values.back())))
          given_edge_properties_.insert(key);
        values.resize(set.edges.size(), kMissingValue);
        values.push_back(value.is_null() ? kMissingValue : value.as_real());
      }
    }
    set.edges.push_back(edge);
    return memory_.grow(2 * sizeof(Edge));
  }

  std::string name_of_node(Vertex vertex) const {
    const Node& node = nodes_[vertex];
    return node.element == runtime::kNoElement
               ? std::to_string(node.number)
               : std::string(graph_.element_id(node.element).text());
  }

  /// Adds the nodes in the order of their element ids, and returns their numbers of arrival.
  std::vector<Vertex> sort_nodes(NodeSet& set) const {
    const std::size_t tables = graph_.schema().node_types().size();
    std::vector<std::vector<std::pair<Datum, Vertex>>> by_table(tables + 1);
    for (Vertex vertex = 0; vertex < nodes_.size(); ++vertex) {
      const Node& node = nodes_[vertex];
      if (node.element == runtime::kNoElement) {
        by_table.back().emplace_back(Datum::string(NodeSet::id_of_number(node.number)), vertex);
      } else {
        by_table[runtime::table_position(node.element)].emplace_back(graph_.id(node.element),
                                                                     vertex);
      }
    }
    std::vector<std::pair<std::string, std::size_t>> prefixes = {{"", tables}};
    for (std::size_t position = 0; position < tables; ++position)
      prefixes.emplace_back(runtime::GraphView::element_id_prefix(graph_.table_at(position)),
                            position);
    std::ranges::sort(prefixes);
    std::vector<Vertex> arrivals;
    for (const auto& [prefix, position] : prefixes) {
      std::ranges::sort(by_table[position], {}, [](const auto& each) { return each.first.text(); });
      std::optional<TableId> table;
      if (position < tables) table = graph_.schema().node_types()[position].id;
      for (const auto& [id, vertex] : by_table[position]) {
        set.add(table, prefix, id.text());
        arrivals.push_back(vertex);
      }
    }
    return arrivals;
  }

  /// Returns the vertex of each node, by its number of arrival.
  Result<std::vector<Vertex>> finish_nodes() {
    NodeSet set;
    const std::vector<Vertex> arrivals = sort_nodes(set);
    std::vector<Vertex> vertices(arrivals.size());
    for (Vertex vertex = 0; vertex < arrivals.size(); ++vertex) {
      vertices[arrivals[vertex]] = vertex;
      if (!nodes_[arrivals[vertex]].has_labels)
        labels_[std::string(kAll)].push_back(arrivals[vertex]);
    }
    for (auto& [label, members] : labels_) {
      BRAID_TRY(budget().step(members.size()));
      for (Vertex& member : members) member = vertices[member];
      std::ranges::sort(members);
      set.labels[label].assign(members.begin(), std::ranges::unique(members).begin());
    }
    for (auto& [key, property] : properties_) {
      BRAID_TRY(budget().poll());
      if (property.values.present_count() == 0) continue;  // as for the properties of edges
      std::vector<Vertex> positions(vertices.size(), kNoVertex);
      for (Vertex i = 0; i < property.owners.size(); ++i)
        positions[vertices[property.owners[i]]] = i;
      NodeProperty& finished = out_.properties[key];
      finished.values = held(std::exchange(property.values, {}).gather(positions));
      BRAID_TRY(memory_.grow(finished.values->bytes()));
      for (const auto& [label, members] : set.labels) {
        if (std::ranges::any_of(members, [&](Vertex each) { return positions[each] != kNoVertex; }))
          finished.labels.insert(label);
      }
    }
    set.finish();
    out_.nodes = held(std::move(set));
    return vertices;
  }

  Session& session_;
  runtime::GraphView& graph_;
  Stopwatch watch_;
  datum::Reservation memory_;
  Projection out_;
  std::set<std::string> undirected_;
  /// The edge properties that are not null in every row.
  std::set<std::string> given_edge_properties_;
  bool takes_nodes_ = true;
  std::vector<Node> nodes_;
  runtime::ElementMap by_element_;
  std::unordered_map<std::int64_t, Vertex> by_number_;
  std::map<std::string, std::vector<Vertex>> labels_;
  std::map<std::string, Property> properties_;
  std::map<std::string, EdgeSet, std::less<>> edges_;
};

class ProjectionAccumulator final : public datum::Accumulator {
 public:
  ProjectionAccumulator(runtime::Context& context, ScopeFinder find_scope)
      : context_(context), find_scope_(find_scope) {}

  Status add(std::span<const datum::ColumnPointer> arguments, std::span<const std::uint32_t> groups,
             std::size_t group_count) override {
    builders_.resize(group_count);
    for (std::size_t row = 0; row < groups.size(); ++row) {
      const auto argument = [&](std::size_t i) { return (*arguments[i])[row]; };
      const Datum name = argument(0);
      if (!name.is(Type::string)) return datum::wrong_type("`graphName`", "a String", name);
      std::unique_ptr<ProjectionBuilder>& builder = builders_[groups[row]];
      if (builder == nullptr) {
        BRAID_ASSIGN(Session* const session, Session::of(context_, find_scope_));
        builder = std::make_unique<ProjectionBuilder>(*session, std::string(name.text()));
        Config config(argument(4), std::string(kAggregateName));
        config.ignore_tuning();
        config.names("inverseIndexedRelationshipTypes", {});
        const std::vector<std::string> undirected = config.names("undirectedRelationshipTypes", {});
        config.note("query", std::string(argument(5).text()));
        BRAID_TRY(builder->configure(config, undirected));
      } else if (builder->name() != name.text()) {
        return datum::invalid_argument(
            "the rows of one group name different projections; group them by that name");
      }
      const Datum given = argument(3);
      BRAID_TRY(context_.budget.step(1 + (given.is(Type::map) ? given.entries().size() : 0)));
      BRAID_ASSIGN(const RowData data, RowData::of(given));
      BRAID_TRY(builder->add_row(argument(1), argument(2), data));
    }
    return Unit{};
  }

  Result<datum::Column> finish(std::size_t group_count) override {
    builders_.resize(group_count);
    datum::Column results;
    for (std::unique_ptr<ProjectionBuilder>& builder : builders_) {
      Datum result;
      if (builder != nullptr) {
        BRAID_ASSIGN(const Value fields, std::move(*std::exchange(builder, nullptr)).finish());
        BRAID_ASSIGN(result, datum::from_value(fields));
      }
      BRAID_TRY(result.charge(context_.budget));
      results.push_back(std::move(result));
    }
    return results;
  }

 private:
  runtime::Context& context_;
  ScopeFinder find_scope_;
  /// Null for a group without rows.
  std::vector<std::unique_ptr<ProjectionBuilder>> builders_;
};

/// Runs the query in an argument. `take` gets the values of `columns`, of which the last is
/// optional, and a map of the other columns.
Status run_projecting_query(const Call& call, std::size_t argument, const apoc::InnerCall& inner,
                            const std::vector<std::string_view>& columns,
                            const std::function<Status(const Datum::List&, const Datum&)>& take) {
  BRAID_ASSIGN(const std::string text, call.text(argument));
  const std::string name = fmt::format("`{}`", call.signature.arguments[argument].name);
  const auto bound = apoc::bind_inner(call.session.context(), text, inner);
  if (!bound) return apoc::inner_error(bound.error(), name);
  const auto& outputs = bound->plan->outputs;
  for (const std::string_view column : std::span(columns).first(columns.size() - 1)) {
    if (std::ranges::count(outputs, column, &algebra::Statement::Output::name) == 0)
      return datum::invalid_argument(fmt::format("{} must return the column `{}`", name, column));
  }
  const auto split = [&](Datum::List row) {
    Datum::List named(columns.size());
    Datum::Map others;
    for (std::size_t i = 0; i < row.size(); ++i) {
      if (const auto place = std::ranges::find(columns, outputs[i].name); place != columns.end()) {
        named[static_cast<std::size_t>(place - columns.begin())] = std::move(row[i]);
      } else {
        others.emplace_back(outputs[i].name, std::move(row[i]));
      }
    }
    return take(named, Datum::map(std::move(others)));
  };
  const Status done =
      runtime::run_inner(call.session.context(), *bound->plan, bound->parameters, split);
  return done ? done : apoc::inner_error(done.error(), name);
}

Status project_queries(const Call& call, BuiltIns built_ins) {
  BRAID_ASSIGN(const std::string name, call.text(0));
  Config config = call.config();
  const bool validates = config.flag("validateRelationships", true);
  const apoc::InnerCall inner{
      .built_ins = built_ins, .parameters = config.take("parameters"), .has_variables = false};
  if (!inner.parameters.is_null() && !inner.parameters.is(Type::map))
    config.refuse("parameters", "a map");
  BRAID_ASSIGN(const std::string node_query, call.text(1));
  BRAID_ASSIGN(const std::string edge_query, call.text(2));
  config.note("nodeQuery", node_query);
  config.note("relationshipQuery", edge_query);
  ProjectionBuilder builder(call.session, name);
  BRAID_TRY(builder.configure(config, {}));
  const auto add_node = [&builder](const Datum::List& row, const Datum& properties) {
    return builder.add_row(row[0], {}, {{row[1], {}}, {properties, {}}, {}, {}});
  };
  BRAID_TRY(run_projecting_query(call, 1, inner, {"id", "labels"}, add_node));
  const auto add_edge = [&](const Datum::List& row, const Datum& properties) -> Status {
    BRAID_ASSIGN(const bool is_added, builder.join(row[0], row[1], {{}, {}, row[2], properties}));
    if (is_added || !validates) return Unit{};
    return datum::invalid_argument("an edge ends at a node that `nodeQuery` does not return")
        .with("option", "validateRelationships")
        .with("remedy", "return that node too, or set validateRelationships to false");
  };
  BRAID_TRY(run_projecting_query(call, 2, inner, {"source", "target", "type"}, add_edge));
  BRAID_ASSIGN(Value::Object row, std::move(builder).finish());
  append_field(row, "nodeQuery", node_query);
  append_field(row, "relationshipQuery", edge_query);
  return call.emit(row);
}

}  // namespace

void add_row_projections(Registry& registry) {
  const Signature::Field nodes = {"nodeQuery", Type::string};
  const Signature::Field edges = {"relationshipQuery", Type::string};
  registry.add({.name = "gds.graph.project.cypher",
                .arguments = {kGraphName, nodes, edges, kConfiguration},
                .required_arguments = 3,
                .results = {nodes,
                            edges,
                            kGraphName,
                            {"nodeCount", Type::integer},
                            {"relationshipCount", Type::integer},
                            {"projectMillis", Type::integer}},
                .effect = Effect::changes},
               [built_ins = registry.built_ins](const Call& call) {
                 return project_queries(call, built_ins);
               });
  runtime::BuiltInProcedure aggregate;
  aggregate.name = fmt::format("{}{}", algebra::kAggregatePrefix, kAggregateName);
  aggregate.arguments = {
      kGraphName, {"sourceNode"}, {"targetNode"}, {"dataConfig", Type::map}, kConfiguration};
  aggregate.required_arguments = 2;
  aggregate.results = {{"result", Type::map}};
  aggregate.effect = Effect::changes;
  aggregate.accumulate = [finder = registry.find_scope](runtime::Context& context) {
    return std::make_unique<ProjectionAccumulator>(context, finder);
  };
  registry.procedures.push_back(std::move(aggregate));
}

}  // namespace braid::gds
