// SPDX-License-Identifier: Apache-2.0
#include "txn/merge/constraint_resolver.h"

#include <algorithm>
#include <array>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/util/utf8.h"
#include "base/value/document.h"
#include "base/value/instant.h"
#include "base/value/value_text.h"
#include "formats/input/value_reader.h"
#include "storage/table/edge_tables.h"
#include "storage/table/embedded_vectors.h"
#include "storage/table/named_constraints.h"
#include "txn/merge/schemaless_columns.h"
#include "txn/merge/violations.h"

namespace braid::merge {
namespace {

class ViolationResolver {
 public:
  ViolationResolver(Draft& draft, const MergedTables& tables) : draft_(draft), tables_(tables) {}

  Result<MergeConflict> conflict_of(const Violation& violation) const {
    using Kind = MergeConflict::Kind;
    const MergedTable& table = tables_.at(violation.type->id);
    Sides<Value> values;
    std::string type_name = violation.type_name();
    Kind kind = Kind::kCardinalityViolation;
    if (violation.kind == Violation::Kind::kCardinality) {
      for (const Side side : {kBase, kOurs, kTheirs}) {
        std::uint64_t count = 0;
        for (const schema::EdgeType* counted : counted_tables(violation)) {
          BRAID_ASSIGN(const auto edges, tables_.at(counted->id).edges_from(side, violation.id));
          count += edges.size();
        }
        values[side] = count;
      }
    } else if (violation.kind == Violation::Kind::kUnique) {
      kind = Kind::kUniqueViolation;
      BRAID_ASSIGN(values, tuples_of(table, violation));
    } else {
      const bool is_orphan = violation.kind == Violation::Kind::kEndpoint;
      kind = is_orphan ? Kind::kOrphanEdge : Kind::kValueConstraintViolation;
      BRAID_ASSIGN(const auto rows, table.rows(violation.id));
      if (violation.declaration == nullptr) type_name = table.type_name(rows);
      for (const Side side : {kBase, kOurs, kTheirs}) {
        values[side] = is_orphan ? table.row_value(rows[side])
                                 : table.cell_value(rows[side], violation.members);
      }
    }
    return MergeConflict{
        {},
        kind,
        std::move(type_name),
        violation.type.is_edge,
        violation.id,
        violation.property(),
        values[kBase],
        values[kOurs],
        values[kTheirs],
        violation.message + (kind == Kind::kCardinalityViolation ? "" : table.pair_note())};
  }

  Status apply(const Violation& violation, const ConflictResolution& resolution) {
    const MergedTable& table = tables_.at(violation.type->id);
    const Side winner = winner_of(resolution);
    switch (violation.kind) {
      case Violation::Kind::kValue:
        if (resolution.choice == ConflictResolution::Choice::kValue)
          return set_value(violation, resolution.value);
        return take(table, violation.id, winner, violation.members);
      case Violation::Kind::kUnique:
        for (const std::string& id : violation.rows)
          BRAID_TRY(take(table, id, winner, violation.members));
        return Unit{};
      case Violation::Kind::kEndpoint: return take_edge(table, violation.id, winner);
      case Violation::Kind::kCardinality: return take_edges(violation, winner);
    }
    return Unit{};
  }

 private:
  std::vector<const schema::EdgeType*> counted_tables(const Violation& violation) const {
    return table::tables_with_same_source(draft_.schema(), *violation.type.edge());
  }

  /// For each side, an object with the tuple of each row that the side has.
  static Result<Sides<Value>> tuples_of(const MergedTable& table, const Violation& violation) {
    Sides<Value::Object> objects;
    for (const std::string& id : violation.rows) {
      BRAID_ASSIGN(const auto rows, table.rows(id));
      for (const Side side : {kBase, kOurs, kTheirs}) {
        if (!rows[side]) continue;
        objects[side].names.push_back(id);
        objects[side].values.push_back(table.cell_value(rows[side], violation.members));
      }
    }
    return Sides<Value>{objects[kBase], objects[kOurs], objects[kTheirs]};
  }

  Status set_value(const Violation& violation, const Value& value) {
    const schema::Member& member = violation.members.back();
    BRAID_ASSIGN(Draft::Row* const row, draft_.row(violation.type->id, violation.id));
    if (!row->after) return Unit{};
    BRAID_ASSIGN(const Value converted,
                 member.kind == schema::Member::Kind::field
                     ? resolved_field(value)
                     : resolution_value(*violation.type.record, member.property, value));
    const table::RowImage earlier = *row->after;
    table::assign_member(row->after->values, member, converted);
    const schema::NodeType* const node = violation.type.node();
    if (node != nullptr && std::ranges::count(node->embeds, member, &schema::Embed::vector) == 0)
      table::follow_texts(*node, std::array{&earlier}, *row->after);
    return Unit{};
  }

  /// Gives a row the winner's values in `cell`, or the winner's whole row, or removes it.
  Status take(const MergedTable& table, const std::string& id, Side winner, const Cell& cell) {
    BRAID_ASSIGN(auto rows, table.rows(id));
    BRAID_ASSIGN(Draft::Row* const row, draft_.row(table.type()->id, id));
    if (rows[winner] && row->after) {
      const table::RowImage earlier = *row->after;
      copy_cell(*rows[winner], *row->after, cell);
      if (!table.type().is_edge)
        table::follow_texts(*table.type().node(),
                            std::array{&*std::as_const(rows[winner]), &earlier}, *row->after);
    } else {
      row->after = std::move(rows[winner]);
    }
    return Unit{};
  }

  /// The edge exists with both endpoints if the winner has them; otherwise it is removed.
  Status take_edge(const MergedTable& edges, const std::string& id, Side winner) {
    BRAID_TRY(take(edges, id, winner, edges.cells().front()));
    BRAID_ASSIGN(Draft::Row* const edge, draft_.row(edges.type()->id, id));
    const schema::Schema& schema = draft_.schema();
    const schema::EdgeType& type = *edges.type().edge();
    for (const auto& [nodes, end] : {std::pair(&schema.from_type(type), &table::RowImage::src),
                                     std::pair(&schema.to_type(type), &table::RowImage::dst)}) {
      if (!edge->after) break;
      const std::string& node = *edge->after.*end;
      BRAID_ASSIGN(bool exists, draft_.exists(nodes->id, node));
      if (exists) continue;
      BRAID_TRY(take(tables_.at(nodes->id), node, winner, {}));
      BRAID_ASSIGN(exists, draft_.exists(nodes->id, node));
      if (!exists) edge->after.reset();
    }
    return Unit{};
  }

  /// The node has exactly the winner's edges, or is removed if the winner lacks it.
  Status take_edges(const Violation& violation, Side winner) {
    for (const schema::EdgeType* counted : counted_tables(violation)) {
      const MergedTable& edges = tables_.at(counted->id);
      BRAID_ASSIGN(std::vector<std::string> ids, edges.edges_from(winner, violation.id));
      for (const auto& [owner, id] : violation.edges) {
        if (owner == counted->id) ids.push_back(id);
      }
      for (const std::string& id : ids) BRAID_TRY(take(edges, id, winner, edges.cells().front()));
    }
    return take(tables_.at(draft_.schema().from_type(*violation.type.edge()).id), violation.id,
                winner, {});
  }

  Draft& draft_;
  const MergedTables& tables_;
};

/// Converts a datetime with an offset or without a zone, or a list of them, as a parameter would
/// be.
Value as_instants(const Value& value) {
  if (const auto instant = columnar::instant_of(value)) return *instant;
  const auto* const list = value.as<Value::List>();
  if (list == nullptr) return value;
  Value::List converted;
  for (const Value& item : *list) converted.push_back(as_instants(item));
  return converted;
}

}  // namespace

Result<NodeEdges> own_edges(const history::Store& store, const MergeInputs& inputs,
                            const MergedTables& tables, Side side, const MergedTable& nodes,
                            const std::string& id) {
  const table::Image& image = inputs.of(side).commits().front()->image;
  NodeEdges found;
  history::Charge memory(store);
  for (const auto& entry : tables) {
    const schema::TypeRef type = entry.second.slot().types[side];
    if (!type || !type.is_edge) continue;
    for (const state::Direction end : {state::Direction::kOut, state::Direction::kIn}) {
      if (end_table(image.schema(), type, end) != nodes.slot().types[side]->id) continue;
      BRAID_TRY(image.edges(type->id, id, end, [&](const table::AdjacentEdge& edge) -> Status {
        BRAID_ASSIGN(const MaybeRow other,
                     entry.second.row(opposite(side), std::string(edge.id), {}));
        if (other) return store.step_row();
        found.try_emplace({entry.first, std::string(edge.id)}, end);
        return memory.grow(2 * sizeof(NodeEdges::value_type));
      }));
    }
  }
  return found;
}

Result<Value> resolution_value(const schema::RecordType& type, std::size_t property,
                               const Value& value) {
  if (type.properties[property].type.kind == columnar::ScalarKind::json && !value.is_null()) {
    BRAID_ASSIGN(Value document, columnar::canonical_document(value));
    BRAID_TRY(table::check_assigned(type, property, document));
    return document;
  }
  // Read as a load would read it, so that a caller with only JSON can express every type.
  std::string json;
  const bool is_time = type.properties[property].type.kind == columnar::ScalarKind::date_time;
  columnar::append_json(json, is_time ? as_instants(value) : value, {.blob_prefix = true});
  if (base::utf8_end(json) != json.size())
    return Error(ErrorCode::type_error, "the value is not UTF-8");
  columnar::JsonCursor cursor(json);
  Value converted;
  if (const auto problem = load::read_value(cursor, type.properties[property].type, converted)) {
    return Error(problem->code, problem->message)
        .with("type", type.name)
        .with("field", type.properties[property].name)
        .with("expected", problem->expected);
  }
  BRAID_TRY(table::check_assigned(type, property, converted));
  return converted;
}

Result<std::optional<Deadlock>> resolve_violations(Draft& draft, const MergedTables& tables,
                                                   Conflicts& conflicts) {
  ViolationResolver resolver(draft, tables);
  std::set<std::string> applied;
  for (bool has_progress = true; has_progress;) {
    has_progress = false;
    std::vector<std::pair<MergeConflict, TableId>> open;
    history::Charge open_memory(draft.store());
    BRAID_ASSIGN(const std::vector<Violation> violations, find_violations(draft));
    for (const Violation& violation : violations) {
      BRAID_ASSIGN(MergeConflict conflict, resolver.conflict_of(violation));
      conflict = conflicts.resolved(std::move(conflict));
      const bool is_repeated = conflict.resolution && !applied.insert(conflict.id).second;
      if (is_repeated && conflict.resolution->choice != ConflictResolution::Choice::kValue) {
        const Side winner = winner_of(std::exchange(conflict.resolution, std::nullopt));
        return std::optional(Deadlock{&tables.at(violation.type->id), winner, std::move(conflict),
                                      violation.declaration});
      }
      if (is_repeated) conflict.resolution.reset();  // the given value breaks the constraint too
      if (!conflict.resolution) {
        BRAID_TRY(open_memory.grow(memory_of(conflict)));
        open.emplace_back(std::move(conflict), violation.type->id);
        continue;
      }
      BRAID_TRY(resolver.apply(violation, *conflict.resolution));
      conflicts.add(std::move(conflict), violation.type->id);
      BRAID_TRY(draft.hold(conflicts.take_new_bytes()));
      has_progress = true;
    }
    if (has_progress) continue;
    for (auto& [conflict, table] : open) conflicts.add(std::move(conflict), table);
  }
  return std::optional<Deadlock>();
}

}  // namespace braid::merge
