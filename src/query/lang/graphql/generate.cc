// SPDX-License-Identifier: Apache-2.0
// Derives the GraphQL schema from the graph's. Declared names are assigned before derived ones, and
// a name that is taken gets underscores appended.
#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "base/util/ascii.h"
#include "query/lang/graphql/lexer.h"
#include "query/lang/graphql/type_system.h"
#include "storage/schema/schema.h"

namespace braid::graphql {
namespace {

/// A null within a JSON value equals null, as it does for DISTINCT but not for `=`.
constexpr const char* kSameJson =
    "coalesce({0} = {1}, CASE WHEN {0} IS NOT NULL AND {1} IS NOT NULL THEN "
    "COUNT {{ UNWIND [{0}, {1}] AS side RETURN DISTINCT side }} = 1 END)";

std::string legal_name(std::string name) {
  for (char& c : name) c = base::is_word_byte(c) ? c : '_';
  const bool needs_prefix = name.empty() || name.starts_with("__") || base::is_digit(name[0]);
  return needs_prefix ? fmt::format("x{}", name) : name;
}

std::string lower_first(std::string name) {
  name[0] = base::to_lower(name[0]);
  return name;
}

void add_field(Fields& fields, Field field) {
  while (find(fields, field.name) != nullptr) field.name = legal_name(field.name + '_');
  fields.push_back(std::move(field));
}

const char* scalar_name(columnar::ScalarKind kind) {
  using enum columnar::ScalarKind;
  switch (kind) {
    case string: return "String";
    case blob: return "Bytes";
    case boolean: return "Boolean";
    case i32: return "Int";
    case u32:
    case i64:
    case u64: return "BigInt";
    case f32:
    case f64: return "Float";
    case date: return "Date";
    case date_time: return "DateTime";
    case json: break;
  }
  return "JSON";
}

Field id_field() { return {.name = "_id", .type = "ID!", .role = Role::kId}; }

/// A field that lists or counts rows of the subject.
Field rows_field(std::string name, Role role, const Type& subject) {
  Field out{.name = std::move(name),
            .type = "Int!",
            .arguments = {{"where", subject.filter}},
            .role = role,
            .subject = subject.name,
            .targets = subject.possible};
  if (role == Role::kCount) return out;
  out.type = fmt::format("[{}!]!", subject.name);
  out.arguments.push_back({"orderBy", fmt::format("[{}!]", subject.order)});
  out.arguments.push_back({"limit", "Int"});
  out.arguments.push_back({"offset", "Int"});
  return out;
}

class Generator {
 public:
  explicit Generator(const schema::Schema& graph) : graph_(graph) {}

  TypeSystem run() && {
    for (const auto& node : graph_.node_types()) add_record(node);
    for (const auto& edge : graph_.edge_types()) {
      if (&edge != graph_.tables_of(edge).data()) continue;
      Type& type = add_record(edge);
      type.is_edge = true;
      type.has_several_tables = graph_.tables_of(edge).size() > 1;
    }
    add_interfaces();
    for (const auto& [record, type] : records_) add_properties(*record, *type);
    for (Type* type : interfaces_) add_shared_properties(*type);
    for (const auto& entry : records_) add_filter_and_order(*entry.second);
    for (Type* type : interfaces_) add_filter_and_order(*type);
    for (const auto& [record, type] : records_) {
      add_lookup(*type);
      if (type->is_edge) add_edge(*graph_.edge_type(record->name), *type);
    }
    for (const auto& [record, type] : records_) {
      add_lists(*type);
      add_mutations(*record, *type);
    }
    for (const Type* type : interfaces_) add_lists(*type);
    return std::move(out_);
  }

 private:
  using Kind = Type::Kind;
  using Names = std::set<std::string>;

  Type& add_type(Kind kind, const std::string& wanted, Fields fields = {}) {
    std::string name = legal_name(wanted);
    // In SDL, a type named Subscription would become a root type.
    while (out_.types.contains(name) || name == "Subscription") name = legal_name(name + '_');
    return out_.add(kind, name, std::move(fields));
  }

  Type& add_record(const schema::RecordType& record) {
    Type& type = add_type(Kind::kObject, record.name, {id_field()});
    type.stored = record.name;
    type.description = record.notes.description;
    for (const schema::Member& member : record.key) {
      if (member.kind == schema::Member::Kind::property)
        type.key.push_back(record.properties[member.property].name);
    }
    records_.emplace_back(&record, &type);
    return type;
  }

  /// An empty `stored` stands for all nodes.
  void add_interface(const std::string& name, const std::string& stored) {
    Names members;
    for (std::size_t i = 0; i < graph_.node_types().size(); ++i) {
      const auto& declared = graph_.node_types()[i].interfaces;
      if (stored.empty() || std::count(declared.begin(), declared.end(), stored) > 0)
        members.insert(records_[i].second->name);
    }
    if (members.empty()) return;
    for (const auto& [record, namesake] : records_) {
      if (!namesake->is_edge && record->name == stored) namesake->shares_label = true;
    }
    Type& type = add_type(Kind::kInterface, name, {id_field()});
    type.stored = stored;
    type.possible = members;
    for (const std::string& member : members) out_.types[member].interfaces.insert(type.name);
    interfaces_.push_back(&type);
  }

  void add_interfaces() {
    for (const auto& declaration : graph_.document().declarations) {
      const auto* const declared = std::get_if<schema::InterfaceDeclaration>(&declaration);
      if (declared == nullptr) continue;
      add_interface(declared->name.text, declared->name.text);
      for (const auto& property : declared->properties)
        interface_properties_[declared->name.text].insert(property.name.text);
    }
    add_interface("AnyNode", "");
  }

  /// Properties with the same name and values share a type, as an interface requires.
  std::string enum_type(const std::string& owner, const schema::Property& property) {
    std::string& name = enums_[{property.name, property.type.enum_values}];
    if (!name.empty()) return name;
    const std::string& prefix = property.from_interface.empty() ? owner : property.from_interface;
    Type& type = add_type(Kind::kEnum, fmt::format("{}_{}", prefix, property.name));
    for (const bool is_unchanged : {true, false}) {
      for (const std::string& value : property.type.enum_values) {
        std::string legal = legal_name(value);
        if (legal == "true" || legal == "false" || legal == "null") legal += '_';
        if ((legal == value) == is_unchanged)
          add_field(type.fields, {.name = legal, .stored = value});
      }
    }
    return name = type.name;
  }

  void add_properties(const schema::RecordType& record, Type& type) {
    for (const schema::Property& property : record.properties) {
      std::string reference = scalar_name(property.type.kind);
      if (property.type.shape == columnar::Shape::enumeration) {
        reference = enum_type(type.name, property);
      } else if (property.type.shape != columnar::Shape::scalar) {
        reference = fmt::format("[{}!]", reference);
      }
      if (!property.type.nullable) reference += '!';
      add_field(type.fields, {legal_name(property.name),
                              reference,
                              {},
                              property.notes.description,
                              Role::kProperty,
                              property.name});
    }
  }

  void add_shared_properties(Type& type) {
    for (const Field& field : out_.at(*type.possible.begin()).fields) {
      const auto has_it = [&](const std::string& member) {
        const Field* const other = find(out_.at(member).fields, field.name);
        return other != nullptr && other->type == field.type && other->stored == field.stored;
      };
      if (interface_properties_[type.stored].contains(field.stored) &&
          std::all_of(type.possible.begin(), type.possible.end(), has_it))
        type.fields.push_back(field);
    }
  }

  static bool is_ordered(std::string_view type) {
    return !is_list(type) && type != "JSON" && type != "Bytes";
  }

  /// The `stored` of each field is a Cypher condition with the property {0} and the operand {1}.
  std::string comparison(const std::string& type) {
    std::string& name = comparisons_[type];
    if (!name.empty()) return name;
    const Type& leaf = out_.at(type);
    Type& made = add_type(Kind::kInput, leaf.name + (is_list(type) ? "ListFilter" : "Filter"));
    const auto add = [&](const char* test, const std::string& operand,
                         const std::string& condition) {
      made.fields.push_back({.name = test, .type = operand, .stored = condition});
    };
    add("isNull", "Boolean", "({0} IS NULL) = {1}");
    add("eq", type, type == "JSON" ? kSameJson : "{0} = {1}");
    add("ne", type, type == "JSON" ? fmt::format("NOT {}", kSameJson) : "{0} <> {1}");
    if (is_list(type)) add("has", leaf.name, "{1} IN {0}");
    if (is_ordered(type)) add("in", fmt::format("[{}!]", type), "{0} IN {1}");
    if (is_ordered(type) && type != "Boolean" && leaf.kind != Kind::kEnum) {
      add("lt", type, "{0} < {1}");
      add("lte", type, "{0} <= {1}");
      add("gt", type, "{0} > {1}");
      add("gte", type, "{0} >= {1}");
    }
    if (type == "String") {
      add("contains", type, "{0} CONTAINS {1}");
      add("startsWith", type, "{0} STARTS WITH {1}");
      add("endsWith", type, "{0} ENDS WITH {1}");
      add("matches", type, "{0} =~ {1}");
    }
    return name = made.name;
  }

  void add_filter_and_order(Type& type) {
    Type& filter = add_type(Kind::kInput, type.name + "Filter");
    Type& order = add_type(Kind::kInput, type.name + "Order");
    type.filter = filter.name;
    type.order = order.name;
    const std::string several = fmt::format("[{}!]", filter.name);
    filter.fields = {{"and", several}, {"or", several}, {"not", filter.name}};
    for (Field field : type.fields) {
      const std::string value(nullable(field.type));
      field.type = comparison(value);
      add_field(filter.fields, field);
      field.type = std::string("SortDirection");
      if (is_ordered(value)) order.fields.push_back(std::move(field));
    }
  }

  /// The narrowest type that covers these node types.
  const Type& common_type(const Names& names) const {
    if (names.size() == 1) return out_.at(*names.begin());
    const Type* best = nullptr;
    for (const Type* type : interfaces_) {
      const Names& all = type->possible;
      if (std::includes(all.begin(), all.end(), names.begin(), names.end()) &&
          (best == nullptr || all.size() < best->possible.size()))
        best = type;
    }
    return best != nullptr ? *best : *interfaces_.back();
  }

  /// Adds the field, and a filter on the rows that it leads to.
  void add_link(Type& owner, Field field) {
    add_field(owner.fields, field);
    if (field.role == Role::kCount) return;
    field.name = owner.fields.back().name;
    field.type = out_.at(field.subject).filter;
    field.arguments.clear();
    add_field(out_.types[owner.filter].fields, std::move(field));
  }

  void add_edge(const schema::EdgeType& edge, Type& type) {
    for (const bool is_incoming : {false, true}) {
      std::map<std::string, Names> neighbours;
      for (const schema::EdgeType& table : graph_.tables_of(edge)) {
        neighbours[records_[is_incoming ? table.to : table.from].second->name].insert(
            records_[is_incoming ? table.from : table.to].second->name);
      }
      Names ends;
      const std::string name = lower_first(type.name) + (is_incoming ? "In" : "");
      for (const auto& [owner, others] : neighbours) {
        ends.insert(owner);
        const Type& other = common_type(others);
        for (Field field :
             {rows_field(name, Role::kList, other), rows_field(name + "Count", Role::kCount, other),
              rows_field(name + "Edges", Role::kList, type)}) {
          field.stored = edge.name;
          field.is_incoming = is_incoming;
          if (field.subject == other.name) field.targets = others;
          add_link(out_.types[owner], std::move(field));
        }
      }
      const std::string& end = common_type(ends).name;
      add_link(type, {.name = is_incoming ? "to" : "from",
                      .type = end + '!',
                      .role = is_incoming ? Role::kTo : Role::kFrom,
                      .subject = end,
                      .targets = ends});
    }
  }

  static bool is_key(const Type& type, const Field& field) {
    return field.role == Role::kProperty &&
           std::count(type.key.begin(), type.key.end(), field.stored) > 0;
  }

  void add_lookup(const Type& type) {
    Field lookup{lower_first(type.name), type.name, {},        {},
                 Role::kLookup,          {},        type.name, type.possible};
    for (Field field : type.fields) {
      field.description.clear();
      if (!type.is_edge && is_key(type, field)) lookup.arguments.push_back(std::move(field));
    }
    if (lookup.arguments.empty()) lookup.arguments.push_back(id_field());
    add_field(out_.types["Query"].fields, std::move(lookup));
  }

  void add_lists(const Type& type) {
    Fields& root = out_.types["Query"].fields;
    add_field(root, rows_field(lower_first(type.name) + "List", Role::kList, type));
    add_field(root, rows_field(lower_first(type.name) + "Count", Role::kCount, type));
  }

  void add_mutations(const schema::RecordType& record, const Type& type) {
    const schema::NodeType* const node = type.is_edge ? nullptr : graph_.node_type(record.name);
    Fields input;
    Fields update;
    for (Field field : type.fields) {
      if (field.role == Role::kFrom || field.role == Role::kTo) {
        field.type = std::string("ID!");
        field.description =
            std::string(field.targets.size() > 1 ? "The node as Type:_id." : "The node's _id.");
        input.push_back(field);
      }
      if (field.role != Role::kProperty) continue;
      input.push_back(field);
      field.type = std::string(nullable(field.type));
      const auto index = record.property_index(field.stored);
      if (node != nullptr && index && node->embed_of(*index) != nullptr) input.back() = field;
      if (index && !record.properties[*index].default_value.is_null()) input.back() = field;
      if (!is_key(type, field)) update.push_back(std::move(field));
    }
    const auto add = [&](const char* verb, Role role, Fields arguments) {
      add_field(out_.types["Mutation"].fields,
                {fmt::format("{}{}", verb, type.name),
                 role == Role::kDelete ? "Int" : fmt::format("[{}!]", type.name),
                 std::move(arguments),
                 {},
                 role,
                 {},
                 type.name,
                 type.possible});
    };
    Fields rows;  // GraphQL has no empty input types
    if (!input.empty())
      rows.push_back(
          {"input",
           fmt::format("[{}!]!", add_type(Kind::kInput, type.name + "Input", input).name)});
    add("create", Role::kCreate, rows);
    if (record.is_keyed()) add("upsert", Role::kUpsert, rows);
    const Field where{"where", type.filter};
    const Field all{.name = "all", .type = "Boolean", .defaults_to_false = true};
    if (!update.empty())
      add("update", Role::kUpdate,
          {where, {"set", add_type(Kind::kInput, type.name + "Update", update).name + '!'}, all});
    add("delete", Role::kDelete, {where, all});
  }

  const schema::Schema& graph_;
  TypeSystem out_ = built_in_types();
  /// The node types come first, in the order of the graph's schema.
  std::vector<std::pair<const schema::RecordType*, Type*>> records_;
  std::vector<Type*> interfaces_;
  std::map<std::string, Names> interface_properties_;
  std::map<std::pair<std::string, std::vector<std::string>>, std::string> enums_;
  std::map<std::string, std::string> comparisons_;
};

}  // namespace

Result<TypeSystem> generate(const schema::Schema& graph) {
  if (graph.is_schemaless())
    return Error(ErrorCode::unsupported,
                 "GraphQL needs a typed graph; use Cypher on a schemaless graph");
  return Generator(graph).run();
}

}  // namespace braid::graphql
