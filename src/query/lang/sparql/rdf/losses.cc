// SPDX-License-Identifier: Apache-2.0
#include "query/lang/sparql/rdf/losses.h"

#include <algorithm>
#include <string_view>
#include <unordered_set>

#include <fmt/format.h>

#include "base/util/references.h"
#include "base/value/document.h"
#include "query/lang/sparql/rdf/property_literals.h"
#include "query/lang/sparql/rdf/writer.h"
#include "storage/schema/schemaless.h"
#include "storage/table/schemaless_row.h"

namespace braid::rdf {
namespace {

Error lost_in_export(std::string_view what, const schema::RecordType& type,
                     const table::RowImage& row) {
  return Error(ErrorCode::unsupported,
               fmt::format("RDF cannot hold {}, so the export would be incomplete", what))
      .with("type", table::shown_type_name(type, row))
      .with("id", row.id)
      .with("remedy", "export JSON Lines, or pass <lossy> to write only the triples"_refs);
}

/// What one triple for each element loses; empty if nothing. `is_set`: triples gave the elements.
std::string_view loss_in_list(const Value& value, bool is_set) {
  const auto* const list = value.as<Value::List>();
  if (list == nullptr || is_set) return {};
  if (list->empty()) return "an empty list";
  std::unordered_set<std::string> seen;
  for (const Value& element : *list) {
    if (element.is_null()) return "a null in a list";
    const Result<Value> document = columnar::canonical_document(element);
    if (document && !seen.insert(columnar::encode_document(*document)).second)
      return "the repeated elements of a list";
  }
  const auto is_float = [](const Value& each) { return each.is<double>() || each.is<float>(); };
  return list->size() > 1 && std::ranges::any_of(*list, is_float) ? "the order of a list of floats"
                                                                  : "";
}

/// Whether triples have given all elements of the list, as opposed to another language.
bool has_only_literals(const Value& value, const Value& forms) {
  const auto* const list = value.as<Value::List>();
  const auto* const entries = forms.as<Value::List>();
  if (list == nullptr || entries == nullptr || list->empty()) return false;
  const auto marks_list = [](const Value& form) { return !member_or_null(form, "list").is_null(); };
  return entries->size() >= list->size() && std::ranges::none_of(*entries, marks_list);
}

Status check_node_values(const schema::NodeType& type, const table::RowImage& row) {
  const auto check = [&](std::string_view loss, const std::string& name) -> Status {
    if (loss.empty()) return Unit{};
    return lost_in_export(loss, type, row).with("field", name);
  };
  if (type.is_schemaless) {
    const Value& forms = member_or_null(row.values[schema::kPropertiesProperty], kLiteralsProperty);
    const auto& [names, values] = table::schemaless_properties(row);
    for (std::size_t i = 0; i < names.size(); ++i) {
      const bool is_set = has_only_literals(values[i], member_or_null(forms, names[i]));
      BRAID_TRY(
          check(names[i].empty() ? "a property without a name" : loss_in_list(values[i], is_set),
                names[i]));
    }
    return Unit{};
  }
  for (std::size_t i = 0; i < type.properties.size(); ++i) {
    const schema::Property& property = type.properties[i];
    if (property.type.kind == columnar::ScalarKind::blob && !row.values[i].is_null())
      return check("a Blob property", property.name);
    if (property.type.shape == columnar::Shape::list)
      BRAID_TRY(check(loss_in_list(row.values[i], false), property.name));
  }
  return Unit{};
}

class LossSearch {
 public:
  LossSearch(const Mapping& mapping, const std::optional<std::string>& graph, datum::Budget& budget)
      : mapping_(mapping), graph_(graph), budget_(budget), memory_(budget) {}

  Status check_node(const schema::NodeType& type, const table::RowImage& row) {
    BRAID_TRY(budget_.step());
    if (mapping_.marked_graph(row)) return Unit{};
    const bool has_default_graph = !graph_ || graph_->empty();
    if (has_default_graph) BRAID_TRY(check_node_values(type, row));
    std::unordered_set<std::string> quads;
    memory_.clear();
    bool has_edges = false;
    const NodeName node{&type, row.id};
    BRAID_TRY(
        mapping_.edges_of(node, state::Direction::kOut, nullptr,
                          [&](const schema::EdgeType& edge_type, const table::RowImage& edge) {
                            has_edges = true;
                            return check_edge(edge_type, edge, quads);
                          }));
    if (has_edges || !has_default_graph || !type.is_schemaless ||
        !table::labels_or_type(row).empty() || !table::schemaless_properties(row).names.empty())
      return Unit{};
    BRAID_TRY(
        mapping_.edges_of(node, state::Direction::kIn, nullptr, [&](const auto&, const auto&) {
          has_edges = true;
          return budget_.step();
        }));
    if (has_edges) return Unit{};
    return lost_in_export("a node without labels, properties and edges", type, row);
  }

 private:
  /// `quads` are those of the node's earlier edges.
  Status check_edge(const schema::EdgeType& type, const table::RowImage& edge,
                    std::unordered_set<std::string>& quads) {
    BRAID_TRY(budget_.step());
    return mapping_.edge_quad(type, edge, [&](const Statement& quad) -> Status {
      if (graph_ && *graph_ != (quad.graph == nullptr ? "" : quad.graph->value)) return Unit{};
      if (has_own_properties(type, edge))
        return lost_in_export("the properties of an edge", type, edge);
      std::string line = DocumentWriter(RdfSyntax::kNQuads).add(quad);
      BRAID_TRY(memory_.grow(sizeof(std::string) + line.size()));
      if (quads.insert(std::move(line)).second) return Unit{};
      return lost_in_export("parallel edges", type, edge);
    });
  }

  const Mapping& mapping_;
  const std::optional<std::string>& graph_;
  datum::Budget& budget_;
  datum::Reservation memory_;
};

}  // namespace

bool has_own_properties(const schema::EdgeType& type, const table::RowImage& edge) {
  if (!type.is_schemaless) return !std::ranges::all_of(edge.values, &Value::is_null);
  return std::ranges::any_of(table::schemaless_properties(edge).names,
                             [](const std::string& name) { return !name.starts_with("__rdf_"); });
}

Status check_lossless(const Mapping& mapping, const std::optional<std::string>& graph,
                      datum::Budget& budget) {
  LossSearch search(mapping, graph, budget);
  for (const schema::NodeType& type : mapping.image().schema().node_types()) {
    BRAID_TRY(mapping.image().scan(
        type.id, [&](const table::StoredRow& node) { return search.check_node(type, node.row); }));
  }
  return Unit{};
}

}  // namespace braid::rdf
