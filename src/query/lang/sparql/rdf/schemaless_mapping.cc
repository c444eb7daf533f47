// SPDX-License-Identifier: Apache-2.0
// Resources are nodes, rdf:type gives labels, literals are properties, and the rest are edges.
#include <map>
#include <set>
#include <utility>

#include "query/lang/sparql/rdf/literals.h"
#include "query/lang/sparql/rdf/mapping.h"
#include "query/lang/sparql/rdf/naming.h"
#include "query/lang/sparql/rdf/property_literals.h"
#include "storage/schema/schemaless.h"
#include "storage/table/schemaless_row.h"

namespace braid::rdf {
namespace {

constexpr std::string_view kGraphMarkerPrefix = "__rdf_graph:";

Term term_of_id(std::string_view id) {
  return is_blank_id(id) ? Term::blank(std::string(id.substr(2)))
                         : Term::iri(iri_of_name(kNodeNamespace, id));
}

std::string id_of_term(const Term& term) {
  return term.is_blank() ? "_:" + term.value : name_of_iri(kNodeNamespace, term.value);
}

std::string graph_id_of(const Statement& statement) {
  return statement.graph == nullptr ? "" : id_of_term(*statement.graph);
}

Term term_of_name(std::string_view name) { return Term::iri(iri_of_name(kSchemaNamespace, name)); }
std::string name_of_term(const Term& term) { return name_of_iri(kSchemaNamespace, term.value); }

bool states_label(const Statement& statement) {
  return statement.graph == nullptr && statement.object.is_iri() &&
         statement.predicate.value == kTypeIri;
}

Status emit_in_graph(Statement statement, std::string_view graph, const StatementSink& sink) {
  if (graph.empty()) return sink(statement);
  const Term name = term_of_id(graph);
  statement.graph = &name;
  return sink(statement);
}

using Members = std::map<std::string, Value>;

Members members_of(const Value& value) {
  Members members;
  if (const auto* const object = value.as<Value::Object>()) {
    for (std::size_t i = 0; i < object->names.size(); ++i)
      members.emplace(object->names[i], object->values[i]);
  }
  return members;
}

Value::Object without_nulls(Members members) {
  Value::Object object;
  for (auto& [name, value] : members) {
    if (value.is_null()) continue;
    object.names.push_back(name);
    object.values.push_back(std::move(value));
  }
  return object;
}

Value::Object changed_properties(const Value& before, const SubjectChange& change) {
  std::map<std::string, LiteralEdit> edits;
  for (const Statement& quad : change.removed) {
    if (quad.object.is_literal())
      edits[name_of_term(quad.predicate)].removed.emplace_back(&quad.object, graph_id_of(quad));
  }
  for (const Statement& quad : change.added) {
    if (quad.object.is_literal())
      edits[name_of_term(quad.predicate)].added.emplace_back(&quad.object, graph_id_of(quad));
  }
  Members properties = members_of(before);
  Members forms = members_of(member_or_null(before, kLiteralsProperty));
  std::erase_if(forms, [&](const auto& entry) { return !properties.contains(entry.first); });
  for (const auto& [name, edit] : edits) edit_literals(edit, properties[name], forms[name]);
  Value::Object kept = without_nulls(std::move(forms));
  properties[std::string(kLiteralsProperty)] = kept.names.empty() ? Value() : std::move(kept);
  return without_nulls(std::move(properties));
}

class SchemalessMapping final : public Mapping {
 public:
  using Mapping::Mapping;

  std::string name_of(const Term& term) const override { return name_of_term(term); }

  std::optional<NodeName> node_of(const Term& term) const override {
    if (term.is_literal() || (term.is_iri() && !is_valid_iri(term.value))) return std::nullopt;
    return NodeName{&nodes(), id_of_term(term)};
  }

  Status node_quads(const schema::NodeType& /*type*/, const table::RowImage& row,
                    const StatementSink& sink) const override {
    if (marked_graph(row)) return Unit{};
    const Term subject = term_of_id(row.id);
    for (const std::string& label : table::labels_or_type(row))
      BRAID_TRY(sink({subject, type_term_, term_of_name(label)}));
    const Value::Object& properties = table::schemaless_properties(row);
    const Value& forms = member_or_null(row.values[schema::kPropertiesProperty], kLiteralsProperty);
    for (std::size_t i = 0; i < properties.names.size(); ++i) {
      const std::string& name = properties.names[i];
      if (name == kLiteralsProperty || name.empty()) continue;
      const Term predicate = term_of_name(name);
      for (const auto& entry : read_literals(properties.values[i], member_or_null(forms, name)))
        BRAID_TRY(emit_in_graph({subject, predicate, entry.literal}, entry.graph, sink));
    }
    return Unit{};
  }

  Status edge_quad(const schema::EdgeType& /*type*/, const table::RowImage& row,
                   const StatementSink& sink) const override {
    const auto* const name = row.values[schema::kTypeProperty].as<std::string>();
    if (name == nullptr) return Error(ErrorCode::corrupt, "an edge has no type").with("id", row.id);
    return emit_in_graph({term_of_id(row.src), term_of_name(*name), term_of_id(row.dst)},
                         text_member(row.values[schema::kPropertiesProperty], kGraphProperty),
                         sink);
  }

  std::optional<Term> marked_graph(const table::RowImage& node) const override {
    if (!node.id.starts_with(kGraphMarkerPrefix)) return std::nullopt;
    return term_of_id(node.id.substr(kGraphMarkerPrefix.size()));
  }

  Result<NodeName> graph_marker(const Term& graph) const override {
    if (!node_of(graph))
      return Error(ErrorCode::type_error, "the name of a graph must be a valid absolute IRI");
    return NodeName{&nodes(), std::string(kGraphMarkerPrefix) + id_of_term(graph)};
  }

  Result<std::optional<Term>> check(const Statement& quad) const override {
    for (const Term* term : {&quad.subject, &quad.predicate, &quad.object}) {
      if (term->is_iri() && !is_valid_iri(term->value))
        return unstorable(quad, "an IRI is relative or has a forbidden character");
      if (term->is_iri() && (term->value.starts_with("urn:braid:node:__rdf_") ||
                             term->value.starts_with("urn:braid:schema:__rdf_")))
        return unstorable(quad, "names that begin with __rdf_ are reserved");
    }
    const std::string_view datatype = stated_datatype(quad.object);
    if (!(datatype.empty() || is_valid_iri(datatype)) ||
        !(quad.object.language.empty() || is_valid_language(quad.object.language)))
      return unstorable(quad, "the literal has an invalid datatype IRI or language tag");
    return std::optional<Term>();
  }

  Status apply(const NodeName& node, const SubjectChange& change,
               table::MutationBuilder& builder) override {
    BRAID_ASSIGN(const auto stored, image().row(nodes().id, node.id));
    std::set<std::string> labels;
    if (stored) {
      for (std::string& label : table::labels_or_type(stored->row)) labels.insert(std::move(label));
    }
    BRAID_TRY(change_edges(node, change, builder));
    if (!change.removed.empty()) released_.insert(node.id);
    for (const Statement& quad : change.removed) {
      if (states_label(quad)) {
        labels.erase(name_of_term(quad.object));
      } else if (!quad.object.is_literal()) {
        released_.insert(id_of_term(quad.object));
      }
    }
    for (const Statement& quad : change.added) {
      if (states_label(quad)) labels.insert(name_of_term(quad.object));
    }
    const Value none;
    const table::RowWrite row =
        node_write(node.id, Value::List(labels.begin(), labels.end()),
                   changed_properties(
                       stored ? stored->row.values[schema::kPropertiesProperty] : none, change));
    if (!stored) return builder.insert(row);
    const std::vector<std::string> named = change.properties(name_of_term);
    return builder.update(nodes().id, node.id, row.assigned, &named);
  }

  Status finish(table::MutationBuilder& builder) override {
    for (const std::string& id : endpoints_) {
      if (builder.pending(nodes().id).contains(id)) continue;
      BRAID_ASSIGN(const auto stored, image().find(nodes().id, id));
      if (!stored) BRAID_TRY(builder.insert(node_write(id, {}, {})));
    }
    std::vector<std::string> unused;
    for (const std::string& id : released_) {
      BRAID_ASSIGN(const bool is_needed, is_in_use(id, builder));
      if (!is_needed) unused.push_back(id);
    }
    return builder.remove_all(nodes().id, unused);
  }

 private:
  const schema::NodeType& nodes() const { return image().schema().node_types().front(); }
  const schema::EdgeType& edges() const { return image().schema().edge_types().front(); }

  table::RowWrite node_write(const std::string& id, Value::List labels,
                             Value::Object properties) const {
    table::RowWrite row;
    row.type = &nodes();
    row.id = id;
    row.ordinal = table::kNoOrdinal;
    row.assigned.emplace_back(schema::kLabelsProperty, std::move(labels));
    row.assigned.emplace_back(schema::kPropertiesProperty, std::move(properties));
    return row;
  }

  /// The type of an edge and the id of its target.
  using Link = std::pair<std::string, std::string>;
  static Link link_of(const Statement& quad) {
    return {name_of_term(quad.predicate), id_of_term(quad.object)};
  }

  /// The node's edges with one of these links, by link and graph.
  using EdgeGroups = std::map<std::pair<Link, std::string>, std::vector<table::RowImage>>;
  Result<EdgeGroups> edges_like(const NodeName& node,
                                const std::multimap<Link, const Statement*>& links) const {
    EdgeGroups groups;
    const auto visit = [&](const schema::EdgeType&, const table::RowImage& edge) -> Status {
      const auto* const name = edge.values[schema::kTypeProperty].as<std::string>();
      if (name == nullptr || !links.contains({*name, edge.dst})) return Unit{};
      const std::string graph(
          text_member(edge.values[schema::kPropertiesProperty], kGraphProperty));
      groups[{{*name, edge.dst}, graph}].push_back(edge);
      return Unit{};
    };
    BRAID_TRY(edges_of(node, state::Direction::kOut, nullptr, visit));
    return groups;
  }

  /// A triple that leaves one graph and enters another takes its edges along if a new edge would
  /// differ from them: if there are several, or if the one has properties.
  Status change_edges(const NodeName& node, const SubjectChange& change,
                      table::MutationBuilder& builder) {
    std::multimap<Link, const Statement*> added;
    for (const Statement& quad : change.added) {
      if (!quad.object.is_literal() && !states_label(quad)) added.emplace(link_of(quad), &quad);
    }
    EdgeGroups stored;
    if (!added.empty() && !change.removed.empty()) {
      BRAID_ASSIGN(stored, edges_like(node, added));
    }
    std::vector<Statement> removed;
    for (const Statement& quad : change.removed) {
      if (quad.object.is_literal()) continue;
      const Link link = link_of(quad);
      const std::vector<table::RowImage>& own = stored[{link, graph_id_of(quad)}];
      const auto target = added.find(link);
      const std::size_t reserved = quad.graph == nullptr ? 0 : 1;
      if (target == added.end() || own.empty() ||
          (own.size() == 1 && table::schemaless_properties(own[0]).names.size() == reserved)) {
        removed.push_back(quad);
        continue;
      }
      for (const table::RowImage& edge : own) BRAID_TRY(move_edge(edge, *target->second, builder));
      added.erase(target);
    }
    BRAID_TRY(remove_edges(node, removed, builder));
    for (const auto& entry : added) BRAID_TRY(add_edge(node.id, *entry.second, builder));
    return Unit{};
  }

  Status move_edge(const table::RowImage& edge, const Statement& quad,
                   table::MutationBuilder& builder) {
    endpoints_.insert(edge.src);
    endpoints_.insert(edge.dst);
    Members properties = members_of(edge.values[schema::kPropertiesProperty]);
    properties[std::string(kGraphProperty)] =
        quad.graph == nullptr ? Value() : Value(graph_id_of(quad));
    return builder.update(edges().id, edge.id,
                          {{schema::kPropertiesProperty, without_nulls(std::move(properties))}});
  }

  Status add_edge(const std::string& source, const Statement& quad,
                  table::MutationBuilder& builder) {
    Value::Object properties;
    if (quad.graph != nullptr) properties = {{std::string(kGraphProperty)}, {graph_id_of(quad)}};
    table::RowWrite edge;
    edge.type = &edges();
    edge.src = *endpoints_.insert(source).first;
    edge.dst = *endpoints_.insert(id_of_term(quad.object)).first;
    edge.assigned.emplace_back(schema::kTypeProperty, name_of_term(quad.predicate));
    edge.assigned.emplace_back(schema::kPropertiesProperty, std::move(properties));
    return insert_edge(std::move(edge), quad, builder);
  }

  /// Whether the node keeps a label, a property or an edge. Hidden edges count.
  Result<bool> is_in_use(const std::string& id, table::MutationBuilder& builder) const {
    if (endpoints_.contains(id)) return true;
    BRAID_TRY(builder.update(nodes().id, id, {}));  // makes the row pending
    const auto& row = builder.pending(nodes().id).at(id);
    if (!row || !table::labels_or_type(*row).empty() ||
        !table::schemaless_properties(*row).names.empty())
      return true;
    bool has_edge = false;
    const auto visit = [&](const table::AdjacentEdge& edge) -> Status {
      // A pending edge was removed, or else it was moved and its ends are in endpoints_.
      has_edge = has_edge || !builder.pending(edges().id).contains(edge.id);
      return Unit{};
    };
    for (const auto direction : {state::Direction::kOut, state::Direction::kIn}) {
      if (!has_edge) BRAID_TRY(image().whole().edges(edges().id, id, direction, visit));
    }
    return has_edge;
  }

  const Term type_term_ = Term::iri(std::string(kTypeIri));
  /// Of the new and the moved edges.
  std::set<std::string> endpoints_;
  /// The nodes of the removed quads.
  std::set<std::string> released_;
};

}  // namespace

std::unique_ptr<Mapping> schemaless_mapping(const table::Image& image) {
  return std::make_unique<SchemalessMapping>(image);
}

}  // namespace braid::rdf
