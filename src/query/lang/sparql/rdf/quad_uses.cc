// SPDX-License-Identifier: Apache-2.0
#include "query/lang/sparql/rdf/quad_uses.h"

#include "query/lang/sparql/rdf/naming.h"
#include "query/lang/sparql/rdf/property_literals.h"
#include "storage/table/row_naming.h"
#include "storage/table/schemaless_row.h"

namespace braid::rdf {
namespace {

using table::PatternPart;
using table::PatternShape;
using table::RowUse;

/// Returns the part for the node that a term names, and adds its key. Nullopt if it names none.
std::optional<PatternPart> part_of_term(const Mapping& mapping, const Term* term,
                                        std::uint64_t salt, std::vector<std::uint64_t>& keys) {
  PatternPart part;
  if (term == nullptr) return part;
  const std::optional<NodeName> node = mapping.node_of(*term);
  if (!node) return std::nullopt;
  if (!node->type->is_schemaless) part.labels = {table::label_cell(node->type->name)};
  part.keys = {table::kRowIdCell};
  table::LookupKey key(salt);
  key.add_text(table::kRowIdCell, node->id);
  keys.push_back(key.value());
  return part;
}

void record_edges(const Mapping& mapping, const TriplePattern& pattern,
                  table::FootprintBuilder& uses) {
  const bool is_backward = pattern.subject == nullptr && pattern.object != nullptr;
  table::PatternReads reads{{PatternShape::kCounted}};
  const auto near = part_of_term(mapping, is_backward ? pattern.object : pattern.subject,
                                 uses.salt(), reads.keys);
  const auto far =
      part_of_term(mapping, is_backward ? nullptr : pattern.object, uses.salt(), reads.keys);
  if (!near || !far) return;
  PatternPart edge{is_backward ? PatternPart::kIncoming : PatternPart::kOutgoing};
  edge.flags |= PatternPart::kReadsAll;  // a property names the graph of the triple
  if (pattern.predicate != nullptr)
    edge.labels = {table::label_cell(mapping.name_of(*pattern.predicate))};
  if (near->keys.empty()) reads.shape.flags |= PatternShape::kOfEdges;
  reads.shape.parts = {*near, edge, *far};
  uses.add(std::move(reads));
}

}  // namespace

void record_match(const Mapping& mapping, const TriplePattern& pattern, bool reads_value,
                  table::FootprintBuilder& uses) {
  record_edges(mapping, pattern, uses);
  const bool is_type = pattern.predicate != nullptr && pattern.predicate->value == kTypeIri;
  const bool names_node = pattern.object != nullptr && !pattern.object->is_literal();
  if (names_node && !is_type && pattern.predicate != nullptr) return;
  table::PatternReads reads{{PatternShape::kCounted}};
  std::optional<PatternPart> node = part_of_term(mapping, pattern.subject, uses.salt(), reads.keys);
  if (!node) return;
  if (is_type && names_node) {
    node->labels = {table::label_cell(mapping.name_of(*pattern.object))};
  } else if (is_type || pattern.predicate == nullptr) {
    node->flags |= PatternPart::kReadsAll;
  } else if (reads_value) {
    node->reads = {table::property_cell(mapping.name_of(*pattern.predicate))};
  }
  reads.shape.parts = {*std::move(node)};
  uses.add(std::move(reads));
}

void record_computed(const Mapping& mapping, const Term& subject, const Term& predicate,
                     table::FootprintBuilder& uses) {
  const std::optional<NodeName> node = mapping.node_of(subject);
  if (!node) return;
  RowUse use;
  use.add_cell(table::property_cell(mapping.name_of(predicate)), RowUse::kRelative | RowUse::kUsed);
  uses.add(node->type->id, node->id, use);
}

Status record_restated(const Mapping& mapping, const NodeName& node,
                       const std::vector<Statement>& quads, table::FootprintBuilder& uses) {
  BRAID_ASSIGN(const auto stored, mapping.image().row(node.type->id, node.id));
  if (!stored) return Unit{};
  const table::RowNaming names({node.type});
  const table::CellName forms = table::property_cell(kLiteralsProperty);
  RowUse use{RowUse::kAsserted};
  for (const Statement& quad : quads) {
    if (quad.object.is_literal()) {
      const table::CellName name = table::property_cell(mapping.name_of(quad.predicate));
      // A footprint cannot say which of several values the write has found.
      const bool is_one = !names.value(stored->row, name).is<Value::List>();
      use.add_cell(name, is_one ? RowUse::kPattern : RowUse::kRelative);
      if (!names.value(stored->row, forms).is_null()) use.add_cell(forms, RowUse::kRelative);
    } else if (quad.predicate.value == kTypeIri && quad.graph == nullptr) {
      use.add_cell(table::label_cell(mapping.name_of(quad.object)), RowUse::kPattern);
    }
  }
  uses.add(node.type->id, node.id, use, stored->stamp);
  const schema::Schema& types = mapping.image().schema();
  return mapping.edges_for(node, quads, [&](const auto& type, const table::RowImage& edge) {
    RowUse found{RowUse::kAsserted};
    if (type.is_schemaless) {
      found.add_cell(table::label_cell(table::labels_or_type(edge).front()), RowUse::kPattern);
      found.add_cell(table::property_cell(kGraphProperty), RowUse::kPattern);
    }
    uses.add(type.id, edge.id, found);
    uses.add(types.to_type(type).id, edge.dst, {RowUse::kAsserted});
    return Status(Unit{});
  });
}

}  // namespace braid::rdf
