// SPDX-License-Identifier: Apache-2.0
// INSERT, UPDATE and DELETE on the tables of the graph.
#include "base/value/document.h"
#include "base/value/document_text.h"
#include "engine/statements/sql/changes.h"
#include "engine/statements/sql/recorded_uses.h"
#include "storage/schema/schemaless.h"
#include "storage/table/endpoint_ids.h"
#include "storage/table/schemaless_row.h"

namespace braid::engine::sql {
namespace {

/// Sorts labels, removes null properties, and reads NULL as no labels or properties.
Value schemaless_column(const Table& target, std::size_t slot, Value value) {
  if (slot == schema::kPropertiesProperty) {
    if (!value.is_null() && !value.is<Message>()) return value;
    const auto& given = value_as<Message>(value);
    Message kept;
    for (std::size_t i = 0; i < given.names.size(); ++i) {
      if (!given.values[i].is_null()) braid::sql::set_field(kept, given.names[i], given.values[i]);
    }
    return kept;
  }
  if (target.is_edge) return value;
  std::set<std::string> labels;
  for (const Value& label : value_as<Row>(value)) labels.insert(value_as<std::string>(label));
  return Row(labels.begin(), labels.end());
}

Result<Value> stored_property(const Table& target, std::size_t slot, Value value) {
  const columnar::PropertyType& type = target.type->properties[slot].type;
  if (type.kind == columnar::ScalarKind::json && !value.is_null()) {
    if (target.type->is_schemaless) {
      BRAID_ASSIGN(value, columnar::from_extended_json(value));
    }
    BRAID_ASSIGN(value, columnar::canonical_document(value));
  }
  if (target.type->is_schemaless) {
    value = schemaless_column(target, slot, std::move(value));
    if (!value.is_null()) BRAID_TRY(table::check_schemaless_column(slot, value));
  }
  if (type.shape != columnar::Shape::vector || value.is_null()) return value;
  Value::Vector numbers;
  for (const Value& each : value_as<Row>(value)) {
    if (each.is_null()) return Error(ErrorCode::type_error, "a vector cannot contain NULL");
    numbers.push_back(value_as<float>(each));
  }
  return Value(std::move(numbers));
}

/// Resolved here, because the ends decide whether an INSERT conflicts with a stored edge.
std::string end_id(const schema::NodeType& node, const Value& value) {
  const std::string text = id_text(value);
  return table::node_id_of_key(node, text).value_or(text);
}

Result<table::RowWrite> row_write(const schema::Schema& schema, const Table& target,
                                  const std::vector<Column>& columns, Row& row) {
  table::RowWrite made;
  made.type = target.type;
  made.is_edge = target.is_edge;
  std::size_t i = row.size() - columns.size();
  for (const Column& column : columns) {
    Value& value = row.at(i++);
    if (column.role == Column::Role::kValue) {
      BRAID_ASSIGN(Value stored, stored_property(target, column.slot, std::move(value)));
      made.assigned.emplace_back(column.slot, std::move(stored));
    } else if (!value.is_null()) {
      const schema::EdgeType* const edge = schema.edge_type(target.type->id);
      if (column.role == Column::Role::kId) made.id = id_text(value);
      if (column.role == Column::Role::kSource) made.src = end_id(schema.from_type(*edge), value);
      if (column.role == Column::Role::kTarget) made.dst = end_id(schema.to_type(*edge), value);
    }
  }
  return made;
}

Status insert_new_row(table::MutationBuilder& builder, const Table& target, table::RowWrite row) {
  for (const std::size_t slot : {schema::kLabelsProperty, schema::kPropertiesProperty}) {
    if (target.type->is_schemaless &&
        std::ranges::none_of(row.assigned, [&](const auto& each) { return each.first == slot; }))
      row.assigned.emplace_back(slot, schemaless_column(target, slot, {}));
  }
  return builder.insert(row);
}

/// Sets the given columns of a stored row. An edge keeps its ends.
Status replace_row(table::MutationBuilder& builder, const table::RowImage& stored,
                   const std::vector<Column>& columns, table::RowWrite row) {
  if (std::ranges::count(columns, Column::Role::kSource, &Column::role) == 0) row.src = stored.src;
  if (std::ranges::count(columns, Column::Role::kTarget, &Column::role) == 0) row.dst = stored.dst;
  if (row.src != stored.src || row.dst != stored.dst) return table::other_ends(row, stored);
  return row.type->is_keyed() ? builder.insert(row)
                              : builder.update(row.type->id, stored.id, row.assigned);
}

Status insert_graph_row(const StatementRun& run, const Table& target,
                        const std::vector<Column>& columns, table::RowWrite row) {
  table::MutationBuilder& builder = *run.sources().reads;
  const TableId type = row.type->id;
  if (!row.id && !row.type->is_keyed()) return insert_new_row(builder, target, std::move(row));
  BRAID_ASSIGN(const std::string id, table::id_of(row));
  const std::string& on_conflict = field(run.header(), "on_conflict");
  // Of two rows with one key in a statement, the first counts.
  if (!builder.pending(type).contains(id)) {
    builder.read_key(type, id);
    BRAID_ASSIGN(const auto stored, run.sources().image.row(type, id));
    if (!stored) return insert_new_row(builder, target, std::move(row));
    if (!on_conflict.empty())
      builder.uses().add(type, id, {table::RowUse::kAsserted}, stored->stamp);
    if (on_conflict == "replace") return replace_row(builder, stored->row, columns, std::move(row));
  }
  if (!on_conflict.empty()) return Unit{};
  return Error(ErrorCode::key_conflict,
               "a row with this key exists; use UPDATE or INSERT OR REPLACE")
      .with("type", row.type->name)
      .with("id", id);
}

}  // namespace

Status change_graph_table(StatementRun& run, const FreshId& fresh_id) {
  const Table* const target = find_named(run.sources().tables, field(run.header(), "table"));
  if (target == nullptr || target->type == nullptr)
    return Error(ErrorCode::read_set_changed, "the schema changed; run the statement again");
  const std::string& action = field(run.header(), "action");
  const std::vector<Column> columns = assigned_columns(*target, run.header());
  for (const Column& column : columns) {
    if (action == "update" && column.role != Column::Role::kValue)
      return Error(
          ErrorCode::constraint_violation,
          "the column " + column.name + " cannot be updated; delete the row and insert another");
  }
  BRAID_ASSIGN(std::vector<Row> rows, run.all_rows());
  table::MutationBuilder& builder = *run.sources().reads;
  run.record_scans(builder.uses());
  const table::RowUse use = use_of_update(*target, run.header());
  std::set<std::string> ids;  // a join may find a row several times
  for (std::size_t i = 0; i < rows.size(); ++i) {
    BRAID_TRY(run.poll());
    BRAID_ASSIGN(table::RowWrite row,
                 row_write(run.sources().image.schema(), *target, columns, rows[i]));
    if (action == "insert") {
      row.ordinal = i;
      if (!target->type->is_keyed()) row.fresh_id = fresh_id(i);
      BRAID_TRY(insert_graph_row(run, *target, columns, std::move(row)));
    } else if (const auto [id, is_new] = ids.insert(id_text(rows[i][0]));
               is_new && action == "update") {
      if (use != table::RowUse()) builder.uses().add(target->type->id, *id, use);
      BRAID_TRY(builder.update(target->type->id, *id, row.assigned, nullptr,
                               table::Reading::kReferences));
    }
  }
  if (action != "delete") return Unit{};
  return builder.remove_all(target->type->id, std::vector<std::string>(ids.begin(), ids.end()));
}

}  // namespace braid::engine::sql
