// SPDX-License-Identifier: Apache-2.0
// apoc.meta.* and db.schema.*: a survey in the shapes that clients expect.
#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "query/apoc/censuses.h"
#include "query/apoc/declarations.h"
#include "query/apoc/survey.h"
#include "query/datum/functions/apoc_values.h"
#include "query/lang/cypher/declaration_text.h"

namespace braid::apoc {
namespace {

Type cypher_type(index::ValueKind kind) {
  using enum index::ValueKind;
  switch (kind) {
    case kNull: return Type::null;
    case kBool: return Type::boolean;
    case kInteger:
    case kNegativeInteger:
    case kWideInteger:
    case kWideNegativeInteger: return Type::integer;
    case kUnsigned: return Type::natural;
    case kFloat: return Type::real;
    case kString: return Type::string;
    case kBlob: return Type::bytes;
    case kDate:
    case kFarDate: return Type::date;
    case kDateTime:
    case kZonedDateTime:
    case kFineZonedDateTime: return Type::date_time;
    case kLocalDateTime:
    case kFineLocalDateTime: return Type::local_date_time;
    case kLocalTime: return Type::local_time;
    case kTime: return Type::time;
    case kDuration: return Type::duration;
    case kPoint: return Type::point;
    case kList: return Type::list;
    case kObject: break;
  }
  return Type::map;
}

/// How many values have each type. The second type is the one that all elements of a list have.
using TypeCounts = std::map<std::pair<Type, Type>, std::int64_t>;

TypeCounts type_counts(const Population::Shapes& shapes) {
  TypeCounts out;
  for (const auto& [shape, count] : shapes) {
    std::set<Type> elements;
    for (const index::ValueKind kind : shape.element_kinds()) elements.insert(cypher_type(kind));
    out[{cypher_type(shape.kind), elements.size() == 1 ? *elements.begin() : Type::null}] += count;
  }
  return out;
}

Datum commonest_type(const Population::Shapes& shapes) {
  const TypeCounts types = type_counts(shapes);
  const auto most = std::ranges::max_element(types, {}, &TypeCounts::value_type::second);
  return Datum::view(functions::apoc_type_name(most->first.first));
}

Status emit_property_data(Routine& call, const Declarations& declarations, bool is_edge,
                          const std::string& label, const Population& group) {
  const Datum zero = Datum::integer(0);
  const Datum none = Datum::list({});
  for (const auto& [name, types] : group.properties) {
    const PropertyRules rules = rules_of(declarations, is_edge, label, name);
    const Datum type = commonest_type(types);
    BRAID_TRY(call.emit({text_value(label),
                         text_value(name),
                         zero,
                         Datum::boolean(rules.is_unique),
                         Datum::boolean(rules.is_indexed),
                         Datum::boolean(rules.is_required),
                         type,
                         Datum::boolean(type.text() == "LIST"),
                         {},
                         zero,
                         zero,
                         none,
                         none,
                         Datum::view(is_edge ? "relationship" : "node")}));
  }
  return Unit{};
}

/// The entries of a map, sorted by what `rank` gives for each.
template <class Map, class Rank>
auto ranked_entries(const Map& map, const Rank& rank) {
  std::vector<const typename Map::value_type*> out;
  for (const auto& entry : map) out.push_back(&entry);
  std::ranges::stable_sort(out,
                           [&rank](const auto* a, const auto* b) { return rank(*a) < rank(*b); });
  return out;
}

/// Clients expect labels and types in the order of their creation. A typed graph derives ids from
/// keys, so its names stay sorted.
Status meta_data(Routine& call) {
  BRAID_ASSIGN(const Survey survey, Survey::take(call, call[0]));
  const Declarations declarations = all_declarations(call.graph.context().declarations());
  // Generated ids ascend with the time of creation.
  std::array<index::RowCensus::Pointer, 2> censuses;
  if (const schema::Schema& schema = call.graph.schema(); schema.is_schemaless()) {
    BRAID_ASSIGN(censuses[0], count_rows(call, schema.node_types()[0].id));
    BRAID_ASSIGN(censuses[1], count_rows(call, schema.edge_types()[0].id));
  }
  const auto age = [&](bool is_edge, const std::string& name) {
    const index::RowCensus* const census = censuses[is_edge ? 1 : 0].get();
    return census != nullptr ? std::string_view(census->first_ids.at(name)) : std::string_view();
  };
  const auto incidences = ranked_entries(survey.incidences, [&](const auto& entry) {
    return std::pair(age(false, entry.first.first), age(true, entry.first.second));
  });
  const Datum no = Datum::boolean(false);
  for (const bool is_edge : {false, true}) {
    const auto group_age = [&](const auto& entry) { return age(is_edge, entry.first); };
    for (const auto* entry : ranked_entries(is_edge ? survey.edge_types : survey.labels, group_age))
      BRAID_TRY(emit_property_data(call, declarations, is_edge, entry->first, entry->second));
    for (const auto* entry : incidences) {
      const auto& [key, at] = *entry;
      if (at.starts == 0) continue;
      BRAID_TRY(call.emit({text_value(is_edge ? key.second : key.first),
                           text_value(is_edge ? key.first : key.second),
                           Datum::integer(at.starts),
                           no,
                           no,
                           no,
                           Datum::view("RELATIONSHIP"),
                           Datum::boolean(at.has_several),
                           {},
                           Datum::integer(at.outgoing / at.starts),
                           Datum::integer(at.incoming_at_starts / at.starts),
                           text_list(at.targets),
                           Datum::list({}),
                           Datum::view(is_edge ? "relationship" : "node")}));
    }
  }
  return Unit{};
}

Datum property_schema(const Declarations& declarations, bool is_edge, const std::string& label,
                      const Population& group) {
  Datum::Map out;
  for (const auto& [name, types] : group.properties) {
    const PropertyRules rules = rules_of(declarations, is_edge, label, name);
    const Datum type = commonest_type(types);
    const Datum third = Datum::boolean(is_edge ? type.text() == "LIST" : rules.is_unique);
    out.emplace_back(name, Datum::map({{"type", type},
                                       {"indexed", Datum::boolean(rules.is_indexed)},
                                       {is_edge ? "array" : "unique", third},
                                       {"existence", Datum::boolean(rules.is_required)}}));
  }
  return Datum::map(std::move(out));
}

Status meta_schema(Routine& call) {
  BRAID_ASSIGN(const Survey survey, Survey::take(call, call[0]));
  const Declarations declarations = all_declarations(call.graph.context().declarations());
  Datum::Map out;
  std::map<std::string, Datum> edge_properties;
  for (const auto& [type, group] : survey.edge_types) {
    edge_properties[type] = property_schema(declarations, true, type, group);
    out.emplace_back(survey.labels.contains(type) ? type + " (RELATIONSHIP)" : type,
                     Datum::map({{"type", Datum::view("relationship")},
                                 {"count", Datum::integer(group.count)},
                                 {"properties", edge_properties[type]}}));
  }
  std::map<std::string, Datum::Map> edges;
  for (const auto& [key, at] : survey.incidences) {
    const bool is_out = at.outgoing > 0;
    edges[key.first].emplace_back(
        key.second, Datum::map({{"direction", Datum::view(is_out ? "out" : "in")},
                                {"count", Datum::integer(is_out ? at.outgoing : at.incoming)},
                                {"labels", text_list(is_out ? at.targets : at.sources)},
                                {"properties", edge_properties[key.second]}}));
  }
  for (const auto& [label, group] : survey.labels) {
    out.emplace_back(label,
                     Datum::map({{"type", Datum::view("node")},
                                 {"count", Datum::integer(group.count)},
                                 {"labels", Datum::list({})},
                                 {"properties", property_schema(declarations, false, label, group)},
                                 {"relationships", Datum::map(std::move(edges[label]))}}));
  }
  return call.emit({Datum::map(std::move(out))});
}

Datum label_entry(const Declarations& declarations, const std::string& label, std::int64_t count) {
  Names indexes;
  Names constraints;
  for (const schema::NamedDeclaration& each : declarations) {
    if (each.is_edge || std::ranges::count(each.labels, label) == 0) continue;
    const std::string properties = fmt::format("{}", fmt::join(each.properties, ","));
    if (each.is_constraint()) {
      constraints.push_back(fmt::format("{} ({})", cypher::shown_type(each), properties));
    } else {
      indexes.push_back(properties);
    }
  }
  return Datum::map({{"name", text_value(label)},
                     {"count", Datum::integer(count)},
                     {"indexes", text_list(indexes)},
                     {"constraints", text_list(constraints)}});
}

template <bool HasConfig>
Status meta_graph(Routine& call) {
  BRAID_ASSIGN(const Survey survey, Survey::take(call, HasConfig ? call[0] : Datum()));
  const Declarations declarations = all_declarations(call.graph.context().declarations());
  Datum::List nodes;
  for (const auto& [label, group] : survey.labels)
    nodes.push_back(label_entry(declarations, label, group.count));
  Datum::List edges;
  for (const auto& [key, at] : survey.incidences) {
    const auto& [source, type] = key;
    for (const std::string& target : at.targets) {
      edges.push_back(
          Datum::map({{HasConfig ? "type" : "name", text_value(type)},
                      {"start", text_value(source)},
                      {"end", text_value(target)},
                      {"count", Datum::integer(survey.edge_types.at(type).count)},
                      {"out", Datum::integer(at.outgoing)},
                      {"in", Datum::integer(survey.incidences.at({target, type}).incoming)}}));
      BRAID_TRY(edges.back().charge(call.budget));
    }
  }
  return call.emit({Datum::list(std::move(nodes)), Datum::list(std::move(edges))});
}

Status meta_stats(Routine& call) {
  BRAID_ASSIGN(const Survey survey, Survey::take(call, {}));
  std::set<std::string_view> keys;
  const auto total = [&keys](const auto& groups) {
    std::int64_t count = 0;
    for (const auto& [name, group] : groups) {
      count += group.count;
      for (const auto& entry : group.properties) keys.insert(entry.first);
    }
    return Datum::integer(count);
  };
  const auto counts = [](const std::map<std::string, Population>& groups) {
    Datum::Map out;
    for (const auto& [name, group] : groups) out.emplace_back(name, Datum::integer(group.count));
    return Datum::map(std::move(out));
  };
  const Datum nodes = total(survey.label_sets);
  const Datum edges = total(survey.edge_types);
  Datum::Map patterns;
  const auto add = [&patterns](std::string pattern, std::int64_t count) {
    if (count > 0) patterns.emplace_back(std::move(pattern), Datum::integer(count));
  };
  for (const auto& [type, group] : survey.edge_types) add("()-[:" + type + "]->()", group.count);
  for (const auto& [key, at] : survey.incidences) {
    add(fmt::format("(:{})-[:{}]->()", key.first, key.second), at.outgoing);
    add(fmt::format("()-[:{}]->(:{})", key.second, key.first), at.incoming);
  }
  Datum::Map stats = {{"labelCount", Datum::integer(std::ssize(survey.labels))},
                      {"relTypeCount", Datum::integer(std::ssize(survey.edge_types))},
                      {"propertyKeyCount", Datum::integer(std::ssize(keys))},
                      {"nodeCount", nodes},
                      {"relCount", edges},
                      {"labels", counts(survey.labels)},
                      {"relTypes", Datum::map(std::move(patterns))}};
  Datum::List row;
  for (const auto& entry : stats) row.push_back(entry.second);
  row.push_back(counts(survey.edge_types));
  row.push_back(Datum::map(std::move(stats)));
  return call.emit(std::move(row));
}

std::string stored_type_name(Type type, Type elements = Type::null) {
  switch (type) {
    case Type::integer:
    case Type::natural: return "Long";
    case Type::real: return "Double";
    case Type::bytes: return "ByteArray";
    case Type::list: return elements == Type::null ? "List" : stored_type_name(elements) + "Array";
    default: return std::string(name_of(type));
  }
}

/// The rows of which apoc.meta reports. It adds counts, and only a constraint makes it say
/// `mandatory`.
struct DeclaredRows {
  const Declarations& declarations;
  bool is_edge;
  Names labels;

  bool need(const std::string& property) const {
    return std::ranges::any_of(labels, [&](const std::string& label) {
      return rules_of(declarations, is_edge, label, property).is_required;
    });
  }
};

/// One row for each property, or one with nulls if there is none. `declared` is null for db.schema.
Status emit_property_types(Routine& call, const Datum::List& head, const Population& group,
                           const DeclaredRows* declared) {
  const auto emit = [&](const Datum& name, const Datum& types, std::int64_t count) {
    Datum::List row = head;
    const bool is_mandatory =
        count == group.count &&
        (declared == nullptr || (!name.is_null() && declared->need(std::string(name.text()))));
    row.insert(row.end(), {name, types, Datum::boolean(is_mandatory)});
    if (declared != nullptr)
      row.insert(row.end(), {Datum::integer(count), Datum::integer(group.count)});
    return call.emit(std::move(row));
  };
  if (group.properties.empty()) return emit({}, {}, 0);
  for (const auto& [name, types] : group.properties) {
    std::set<std::string> names;
    std::int64_t total = 0;
    for (const auto& [type, count] : type_counts(types)) {
      names.insert(stored_type_name(type.first, type.second));
      total += count;
    }
    BRAID_TRY(emit(text_value(name), text_list(names), total));
  }
  return Unit{};
}

Datum quoted_labels(const Names& labels) {
  return text_value(labels.empty() ? "" : fmt::format(":`{}`", fmt::join(labels, "`:`")));
}

template <bool HasConfig>
Status node_type_properties(Routine& call) {
  BRAID_ASSIGN(const Survey survey,
               Survey::take(call, HasConfig ? call[0] : Datum(), Survey::Scope::kNodes));
  const Declarations declarations = all_declarations(call.graph.context().declarations());
  for (const auto& [labels, group] : survey.label_sets) {
    const DeclaredRows declared{declarations, false, labels};
    BRAID_TRY(emit_property_types(call, {quoted_labels(labels), text_list(labels)}, group,
                                  HasConfig ? &declared : nullptr));
  }
  return Unit{};
}

Status edge_type_properties(Routine& call) {
  BRAID_ASSIGN(const Survey survey, Survey::take(call, {}, Survey::Scope::kEdgeTypes));
  for (const auto& [type, group] : survey.edge_types)
    BRAID_TRY(emit_property_types(call, {quoted_labels({type})}, group, nullptr));
  return Unit{};
}

Status connection_properties(Routine& call) {
  BRAID_ASSIGN(const Survey survey, Survey::take(call, call[0], Survey::Scope::kConnections));
  const Declarations declarations = all_declarations(call.graph.context().declarations());
  for (const auto& [key, group] : survey.connections) {
    const auto& [type, sources, targets] = key;
    const DeclaredRows declared{declarations, true, {type}};
    BRAID_TRY(emit_property_types(
        call, {quoted_labels({type}), text_list(sources), text_list(targets)}, group, &declared));
  }
  return Unit{};
}

}  // namespace

Procedures meta_procedures() {
  using enum Type;
  using Fields = std::vector<algebra::ProcedureSignature::Field>;
  const Fields config = {{"config", map}};
  const Fields graph = {{"nodes", list}, {"relationships", list}};
  const Fields data = {{"label", string},     {"property", string},   {"count", integer},
                       {"unique", boolean},   {"index", boolean},     {"existence", boolean},
                       {"type", string},      {"array", boolean},     {"sample", list},
                       {"left", integer},     {"right", integer},     {"other", list},
                       {"otherLabels", list}, {"elementType", string}};
  const Fields stats = {
      {"labelCount", integer}, {"relTypeCount", integer}, {"propertyKeyCount", integer},
      {"nodeCount", integer},  {"relCount", integer},     {"labels", map},
      {"relTypes", map},       {"relTypesCount", map},    {"stats", map}};
  const Fields nodes = {{"nodeType", string}, {"nodeLabels", list}};
  const Fields connections = {
      {"relType", string}, {"sourceNodeLabels", list}, {"targetNodeLabels", list}};
  const auto properties = [](Fields out, bool with_counts) {
    out.insert(out.end(), {{"propertyName", Type::string},
                           {"propertyTypes", Type::list},
                           {"mandatory", Type::boolean}});
    if (with_counts)
      out.insert(out.end(),
                 {{"propertyObservations", Type::integer}, {"totalObservations", Type::integer}});
    return out;
  };
  return {define({"apoc.meta.data", config, 0, data}, meta_data),
          define({"apoc.meta.schema", config, 0, {{"value", map}}}, meta_schema),
          define({"apoc.meta.graph", config, 0, graph}, meta_graph<true>),
          define({"apoc.meta.graphSample", config, 0, graph}, meta_graph<true>),
          define({"apoc.meta.subGraph", config, 1, graph}, meta_graph<true>),
          define({"apoc.meta.stats", {}, 0, stats}, meta_stats),
          define({"apoc.meta.nodeTypeProperties", config, 0, properties(nodes, true)},
                 node_type_properties<true>),
          define({"apoc.meta.relTypeProperties", config, 0, properties(connections, true)},
                 connection_properties),
          define({"db.schema.visualization", {}, 0, graph}, meta_graph<false>),
          define({"db.schema.nodeTypeProperties", {}, 0, properties(nodes, false)},
                 node_type_properties<false>),
          define({"db.schema.relTypeProperties", {}, 0, properties({{"relType", string}}, false)},
                 edge_type_properties)};
}

}  // namespace braid::apoc
