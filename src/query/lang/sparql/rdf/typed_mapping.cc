// SPDX-License-Identifier: Apache-2.0
// A node is node:TYPE:ID, and types, properties and edge types are braid:NAME.
#include <algorithm>
#include <map>
#include <set>

#include <fmt/format.h>

#include "base/util/references.h"
#include "base/value/instant.h"
#include "base/value/value_codec.h"
#include "query/lang/sparql/rdf/literals.h"
#include "query/lang/sparql/rdf/mapping.h"
#include "query/lang/sparql/rdf/naming.h"

namespace braid::rdf {
namespace {

using columnar::ScalarKind;
using columnar::Shape;

Term typed_node_term(const schema::NodeType& type, std::string_view id) {
  return Term::iri(fmt::format("{}{}:{}", kNodeNamespace, type.name, escape_name(id)));
}

Term schema_term(const std::string& name) {
  return Term::iri(std::string(kSchemaNamespace) + name);
}

/// Empty for a term outside the namespace.
std::string_view name_in(std::string_view space, const Term& term) {
  if (!term.is_iri() || !term.value.starts_with(space)) return {};
  return std::string_view(term.value).substr(space.size());
}

/// One value for each triple of the property.
std::span<const Value> triple_values(const columnar::PropertyType& type, const Value& value) {
  if (type.kind == ScalarKind::blob || value.is_null()) return {};
  return type.shape == Shape::list ? elements_of(value) : std::span(&value, 1);
}

Term property_literal(const columnar::PropertyType& type, const Value& value) {
  return type.kind == ScalarKind::json ? json_literal(value) : literal_of(value);
}

class TypedMapping final : public Mapping {
 public:
  TypedMapping(const table::Image& rows, JsonReader read_json)
      : Mapping(rows), schema_(rows.schema()), read_json_(read_json) {}

  std::string name_of(const Term& term) const override {
    return std::string(name_in(kSchemaNamespace, term));
  }

  std::optional<NodeName> node_of(const Term& term) const override {
    const std::string_view name = name_in(kNodeNamespace, term);
    const std::size_t colon = name.find(':');
    if (colon == std::string_view::npos) return std::nullopt;
    const schema::NodeType* const type = schema_.node_type(name.substr(0, colon));
    auto id = unescape_name(name.substr(colon + 1));
    if (type == nullptr || !id || id->empty()) return std::nullopt;
    return NodeName{type, *std::move(id)};
  }

  Status node_quads(const schema::NodeType& type, const table::RowImage& row,
                    const StatementSink& sink) const override {
    const Term subject = typed_node_term(type, row.id);
    BRAID_TRY(sink({subject, type_term_, schema_term(type.name)}));
    for (std::size_t i = 0; i < type.properties.size(); ++i) {
      const schema::Property& property = type.properties[i];
      const Term predicate = schema_term(property.name);
      for (const Value& value : triple_values(property.type, row.values[i]))
        BRAID_TRY(sink({subject, predicate, property_literal(property.type, value)}));
    }
    return Unit{};
  }

  Status edge_quad(const schema::EdgeType& type, const table::RowImage& row,
                   const StatementSink& sink) const override {
    return sink({typed_node_term(schema_.from_type(type), row.src), schema_term(type.name),
                 typed_node_term(schema_.to_type(type), row.dst)});
  }

  Result<NodeName> graph_marker(const Term& /*graph*/) const override {
    return Error(ErrorCode::type_error, "a typed graph has only the default graph")
        .with("remedy", "use a schemaless graph for named graphs");
  }

  Result<std::optional<Term>> check(const Statement& quad) const override {
    const auto node = node_of(quad.subject);
    if (!node) {
      return unstorable(quad,
                        "the subject must be <urn:braid:node:TYPE:ID> with a node type of "
                        "the schema")
          .with("remedy", "use a schemaless graph (init <schemaless>) for other triples"_refs);
    }
    const schema::NodeType& type = *node->type;
    if (quad.predicate == type_term_) {
      if (quad.object == schema_term(type.name)) return std::optional<Term>();
      return unstorable(quad, fmt::format("the only rdf:type of this node is braid:{}", type.name));
    }
    if (!quad.object.is_literal()) {
      BRAID_TRY(edge_write(*node, quad));
      return std::optional<Term>();
    }
    BRAID_ASSIGN(const auto cell, assignment(type, quad));
    return std::optional(property_literal(type.properties[cell.first].type, cell.second));
  }

  Status apply(const NodeName& node, const SubjectChange& change,
               table::MutationBuilder& builder) override {
    const schema::NodeType& type = *node.type;
    BRAID_ASSIGN(const auto stored, image().row(type.id, node.id));
    BRAID_ASSIGN(const Cells cells, changed_cells(type, stored, change));
    if (std::ranges::any_of(change.removed,
                            [&](const Statement& quad) { return quad.predicate == type_term_; })) {
      const bool is_empty = std::ranges::all_of(cells.values, &Value::List::empty);
      if (!is_empty || !change.added.empty()) {
        return violation(node, "cannot lose its rdf:type while it has properties or gains edges")
            .with("remedy", "delete all triples of the node, or keep its rdf:type");
      }
      deleted_[type.id].push_back(node.id);
      return Unit{};
    }
    BRAID_TRY(remove_edges(node, change.removed, builder));
    bool describes_node = false;
    for (const Statement& quad : change.added) {
      if (quad.object.is_literal() || quad.predicate == type_term_) {
        describes_node = true;
        continue;
      }
      BRAID_ASSIGN(table::RowWrite edge, edge_write(node, quad));
      BRAID_TRY(insert_edge(std::move(edge), quad, builder));
    }
    if (!stored && !describes_node) return Unit{};  // validation reports the missing endpoint
    BRAID_ASSIGN(const table::RowWrite row, node_write(node, cells, !stored));
    if (!stored) return builder.insert(row);
    const std::vector<std::string> named = change.properties(
        [](const Term& predicate) { return name_in(kSchemaNamespace, predicate); });
    return builder.update(type.id, node.id, row.assigned, &named);
  }

  Status finish(table::MutationBuilder& builder) override {
    for (const auto& [nodes, ids] : deleted_) BRAID_TRY(builder.remove_all(nodes, ids));
    return Unit{};
  }

 private:
  struct Cells {
    /// The values of each property after the change.
    std::vector<Value::List> values;
    std::set<std::size_t> changed;
  };

  static Error violation(const NodeName& node, std::string_view problem) {
    return Error(ErrorCode::constraint_violation,
                 fmt::format("{} \"{}\" {}", node.type->name, node.id, problem))
        .with("type", node.type->name)
        .with("id", node.id);
  }

  /// `type` is not a list.
  std::optional<Value> converted(const columnar::PropertyType& type, const Term& literal) const {
    const std::string_view datatype = stated_datatype(literal);
    if (!literal.language.empty()) return std::nullopt;
    if (type.kind == ScalarKind::json || type.shape == Shape::vector)
      return datatype == kJsonDatatype ? read_json_(literal.value, type) : std::nullopt;
    if ((type.kind == ScalarKind::string) != datatype.empty()) return std::nullopt;
    const bool is_float = type.kind == ScalarKind::f32 || type.kind == ScalarKind::f64;
    const bool is_number = columnar::is_numeric(type.kind);
    Value value = is_number ? number_of(literal, !is_float) : value_of(literal);
    if (value.is_null()) return std::nullopt;
    if (columnar::check_value(type, value)) return value;
    if (is_number) return read_json_(json_literal(value).value, type);
    if (const auto instant = columnar::instant_of(value);
        instant && type.kind == ScalarKind::date_time)
      return Value(*instant);
    return std::nullopt;
  }

  Result<std::pair<std::size_t, Value>> assignment(const schema::NodeType& type,
                                                   const Statement& quad) const {
    const auto index = type.property_index(name_in(kSchemaNamespace, quad.predicate));
    if (!index) {
      std::string names;
      for (const schema::Property& each : type.properties) names += " braid:" + each.name;
      return unstorable(quad, fmt::format("the predicate is not a property of {}", type.name))
          .with("remedy", fmt::format("use one of{:.400}", names));
    }
    const schema::Property& property = type.properties[*index];
    columnar::PropertyType element = property.type;
    if (element.kind == ScalarKind::blob)
      return unstorable(quad, "a Blob property cannot be read or written as RDF");
    if (element.shape == Shape::list) element.shape = Shape::scalar;
    auto value = converted(element, quad.object);
    if (value && !value->is_null()) return std::pair(*index, *std::move(value));
    return unstorable(quad, fmt::format("{}.{} has type {}, which cannot hold this {}", type.name,
                                        property.name, columnar::to_string(property.type),
                                        quad.object.language.empty() ? "literal" : "language tag"));
  }

  Result<table::RowWrite> edge_write(const NodeName& source, const Statement& quad) const {
    const std::string_view name = name_in(kSchemaNamespace, quad.predicate);
    const schema::EdgeType* const type = schema_.edge_type(name);
    if (type == nullptr || type->name != name)
      return unstorable(quad, "the predicate is not an edge type, and the object is not a literal");
    const auto target = node_of(quad.object);
    table::RowWrite edge;
    if (target) edge.type = schema_.table_between(*type, *source.type, *target->type);
    if (!target || edge.type == nullptr) {
      return unstorable(quad, fmt::format("{} does not join {} to {}", name, source.type->name,
                                          target ? target->type->name : "anything but a node"));
    }
    edge.src = source.id;
    edge.dst = target->id;
    return edge;
  }

  Result<Cells> changed_cells(const schema::NodeType& type,
                              const std::optional<table::StoredRow>& stored,
                              const SubjectChange& change) const {
    std::set<std::pair<std::string_view, std::string>> removed;
    for (const Statement& quad : change.removed) {
      if (quad.object.is_literal())
        removed.emplace(name_in(kSchemaNamespace, quad.predicate), quad.object.value);
    }
    Cells cells;
    cells.values.resize(type.properties.size());
    for (std::size_t i = 0; stored && i < type.properties.size(); ++i) {
      const schema::Property& property = type.properties[i];
      for (const Value& value : triple_values(property.type, stored->row.values[i])) {
        if (removed.contains({property.name, property_literal(property.type, value).value})) {
          cells.changed.insert(i);
        } else {
          cells.values[i].push_back(value);
        }
      }
    }
    for (const Statement& quad : change.added) {
      if (!quad.object.is_literal()) continue;
      BRAID_ASSIGN(auto cell, assignment(type, quad));
      cells.changed.insert(cell.first);
      cells.values[cell.first].push_back(std::move(cell.second));
    }
    return cells;
  }

  Result<table::RowWrite> node_write(const NodeName& node, const Cells& cells, bool is_new) const {
    table::RowWrite row;
    row.type = node.type;
    row.id = node.id;
    row.ordinal = table::kNoOrdinal;
    for (std::size_t i = 0; i < cells.values.size(); ++i) {
      const schema::Property& property = node.type->properties[i];
      const Value::List& values = cells.values[i];
      const bool is_optional = property.type.nullable || !property.default_value.is_null();
      if (!cells.changed.contains(i) && (!is_new || is_optional)) continue;
      if (property.type.shape == Shape::list && !(values.empty() && property.type.nullable)) {
        row.assigned.emplace_back(i, values);
      } else if (values.size() > 1) {
        return violation(node, fmt::format("can have only one value of {}", property.name))
            .with("field", property.name)
            .with("remedy", "delete the old triple in the same request");
      } else if (cells.changed.contains(i)) {
        row.assigned.emplace_back(i, values.empty() ? Value() : values.front());
      } else if (node.type->key.size() == 1 && node.type->is_key_member(i)) {
        row.assigned.emplace_back(i, property.type.kind == ScalarKind::string
                                         ? Value(node.id)
                                         : read_json_(node.id, property.type).value_or(Value()));
      }
    }
    return row;
  }

  const schema::Schema& schema_;
  JsonReader read_json_;
  const Term type_term_ = Term::iri(std::string(kTypeIri));
  std::map<TableId, std::vector<std::string>> deleted_;
};

}  // namespace

std::unique_ptr<Mapping> typed_mapping(const table::Image& image, JsonReader read_json) {
  return std::make_unique<TypedMapping>(image, read_json);
}

}  // namespace braid::rdf
