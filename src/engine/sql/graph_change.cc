// SPDX-License-Identifier: Apache-2.0
// INSERT, UPDATE and DELETE on the tables of the graph.
#include "columnar/document.h"
#include "columnar/document_text.h"
#include "engine/sql/changes.h"
#include "lang/sql/json_value.h"
#include "schema/schemaless.h"
#include "table/schemaless_row.h"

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
    BRAID_ASSIGN(value, braid::sql::json_value(value_as<std::string>(value)));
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

Result<table::RowWrite> row_write(const Table& target, const std::vector<Column>& columns,
                                  Row& row) {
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
      if (column.role == Column::Role::kId) made.id = id_text(value);
      if (column.role == Column::Role::kSource) made.src = id_text(value);
      if (column.role == Column::Role::kTarget) made.dst = id_text(value);
    }
  }
  return made;
}

/// The id of the existing row that an insert addresses, if there is one.
Result<std::optional<std::string>> conflicting_id(const Sources& sources,
                                                  const table::MutationBuilder::Options& options,
                                                  const table::RowWrite& row) {
  const TableId target = row.type->id;
  std::optional<std::string> id = row.id;
  if (row.type->is_keyed()) {
    table::MutationBuilder trial(sources.image, options);
    BRAID_TRY(trial.insert(row));
    id = trial.pending(target).begin()->first;
  }
  if (!id || sources.reads->pending(target).contains(*id)) return id;
  sources.reads->read_key(target, *id);
  BRAID_ASSIGN(const auto found, sources.image.find(target, *id));
  if (!found) id.reset();
  return id;
}

Status insert_graph_row(const StatementRun& run, const Table& target,
                        const table::MutationBuilder::Options& options, table::RowWrite row) {
  table::MutationBuilder& builder = *run.sources().reads;
  for (const std::size_t slot : {schema::kLabelsProperty, schema::kPropertiesProperty}) {
    if (target.type->is_schemaless &&
        std::ranges::none_of(row.assigned, [&](const auto& each) { return each.first == slot; }))
      row.assigned.emplace_back(slot, schemaless_column(target, slot, {}));
  }
  const std::string& on_conflict = field(run.header(), "on_conflict");
  BRAID_ASSIGN(const auto id, conflicting_id(run.sources(), options, row));
  if (!id || (on_conflict == "replace" && (target.is_edge || row.type->is_keyed())))
    return builder.insert(row);
  if (on_conflict == "replace") return builder.update(row.type->id, *id, row.assigned);
  if (on_conflict == "ignore") return Unit{};
  return Error(ErrorCode::key_conflict,
               "a row with this key exists; use UPDATE or INSERT OR REPLACE")
      .with("type", row.type->name)
      .with("id", *id);
}

}  // namespace

Status change_graph_table(StatementRun& run, const table::MutationBuilder::Options& options,
                          const FreshId& fresh_id) {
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
  std::set<std::string> ids;  // a join may find a row several times
  for (std::size_t i = 0; i < rows.size(); ++i) {
    BRAID_TRY(run.poll());
    BRAID_ASSIGN(table::RowWrite row, row_write(*target, columns, rows[i]));
    if (action == "insert") {
      row.ordinal = i;
      if (!target->type->is_keyed()) row.fresh_id = fresh_id(i);
      BRAID_TRY(insert_graph_row(run, *target, options, std::move(row)));
    } else if (const auto [id, is_new] = ids.insert(id_text(rows[i][0]));
               is_new && action == "update") {
      BRAID_TRY(builder.update(target->type->id, *id, row.assigned));
    }
  }
  if (action != "delete") return Unit{};
  return builder.remove_all(target->type->id, std::vector<std::string>(ids.begin(), ids.end()));
}

}  // namespace braid::engine::sql
