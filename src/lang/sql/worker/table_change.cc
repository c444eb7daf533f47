// SPDX-License-Identifier: Apache-2.0
// Plans CREATE TABLE, ALTER TABLE and DROP TABLE.
#include <duckdb/parser/constraints/list.hpp>
#include <duckdb/parser/parsed_data/create_table_info.hpp>
#include <duckdb/parser/statement/alter_statement.hpp>
#include <duckdb/parser/statement/create_statement.hpp>
#include <duckdb/parser/statement/drop_statement.hpp>

#include "lang/sql/worker/change_plan.h"

namespace braid::sql {
namespace {

Message describe_column(Database& database, const db::ColumnDefinition& column) {
  if (column.Generated()) refuse_feature("a generated column");
  if (!db::StringType::GetCollation(column.Type()).empty()) refuse_feature("COLLATE on a column");
  std::string expression;
  if (column.HasDefaultValue()) {
    if (column.DefaultValue().HasSubquery()) refuse_feature("a subquery in DEFAULT");
    expression = column.DefaultValue().ToString();
  }
  const db::Value initial =
      database.evaluate(expression.empty() ? "NULL" : expression, column.Type().ToString());
  return make_fields({{"name", column.Name()},
                      {"type", initial.type().ToString()},
                      {"default", expression},
                      {"initial", to_stored(initial)}});
}

ChangePlan plan_create(Database& database, db::CreateInfo& any) {
  if (any.type != db::CatalogType::TABLE_ENTRY) refuse_feature("CREATE of anything but a table");
  auto& info = any.Cast<db::CreateTableInfo>();
  if (info.temporary) refuse_feature("a temporary table");
  if (info.query && !info.columns.empty()) refuse_feature("a column list in CREATE TABLE AS");
  check_schema(info.schema);
  Value::List columns;
  Value::List required;
  Value::List key;
  for (const auto& column : info.columns.Logical())
    columns.emplace_back(describe_column(database, column));
  for (const auto& constraint : info.constraints) {
    if (constraint->type == db::ConstraintType::NOT_NULL) {
      required.emplace_back(
          info.columns.GetColumn(constraint->Cast<db::NotNullConstraint>().index).Name());
      continue;
    }
    if (constraint->type != db::ConstraintType::UNIQUE ||
        !constraint->Cast<db::UniqueConstraint>().is_primary_key)
      refuse_feature("a constraint other than PRIMARY KEY and NOT NULL");
    if (!key.empty()) throw db::BinderException("a table can have only one primary key");
    const auto& primary = constraint->Cast<db::UniqueConstraint>();
    key.assign(primary.columns.begin(), primary.columns.end());
    if (primary.HasIndex()) key = {info.columns.GetColumn(primary.index).Name()};
  }
  return {
      make_fields({{"action", "create"},
                   {"table", info.table},
                   {"definitions", columns},
                   {"required", required},
                   {"key", key},
                   {"is_optional", info.on_conflict == db::OnCreateConflict::IGNORE_ON_CONFLICT},
                   {"replaces", info.on_conflict == db::OnCreateConflict::REPLACE_ON_CONFLICT}}),
      std::move(info.query)};
}

Message describe_alteration(Database& database, const db::AlterTableInfo& info) {
  switch (info.alter_table_type) {
    case db::AlterTableType::RENAME_TABLE:
      return make_fields(
          {{"action", "rename"}, {"to", info.Cast<db::RenameTableInfo>().new_table_name}});
    case db::AlterTableType::RENAME_COLUMN: {
      const auto& rename = info.Cast<db::RenameColumnInfo>();
      return make_fields(
          {{"action", "rename_column"}, {"column", rename.old_name}, {"to", rename.new_name}});
    }
    case db::AlterTableType::ADD_COLUMN: {
      const auto& add = info.Cast<db::AddColumnInfo>();
      return make_fields({{"action", "add_column"},
                          {"column", add.new_column.Name()},
                          {"definition", describe_column(database, add.new_column)},
                          {"is_column_optional", add.if_column_not_exists}});
    }
    case db::AlterTableType::REMOVE_COLUMN: {
      const auto& drop = info.Cast<db::RemoveColumnInfo>();
      return make_fields({{"action", "drop_column"},
                          {"column", drop.removed_column},
                          {"is_column_optional", drop.if_column_exists}});
    }
    case db::AlterTableType::SET_NOT_NULL:
      return make_fields(
          {{"action", "set_not_null"}, {"column", info.Cast<db::SetNotNullInfo>().column_name}});
    case db::AlterTableType::DROP_NOT_NULL:
      return make_fields(
          {{"action", "drop_not_null"}, {"column", info.Cast<db::DropNotNullInfo>().column_name}});
    default: refuse_feature("this form of ALTER TABLE");
  }
}

template <class Info>
ChangePlan on_existing_table(Message header, const Info& info) {
  check_schema(info.schema);
  set_field(header, "table", info.name);
  set_field(header, "is_optional", info.if_not_found == db::OnEntryNotFound::RETURN_NULL);
  return {std::move(header)};
}

}  // namespace

ChangePlan plan_table_change(Database& database, db::SQLStatement& statement) {
  if (statement.type == db::StatementType::CREATE_STATEMENT)
    return plan_create(database, *statement.Cast<db::CreateStatement>().info);
  if (statement.type == db::StatementType::DROP_STATEMENT) {
    const db::DropInfo& info = *statement.Cast<db::DropStatement>().info;
    if (info.type == db::CatalogType::TABLE_ENTRY)
      return on_existing_table(make_fields({{"action", "drop"}}), info);
  }
  if (statement.type == db::StatementType::ALTER_STATEMENT) {
    const db::AlterInfo& info = *statement.Cast<db::AlterStatement>().info;
    if (info.type == db::AlterType::ALTER_TABLE)
      return on_existing_table(describe_alteration(database, info.Cast<db::AlterTableInfo>()),
                               info);
  }
  refuse_feature("this kind of statement");
}

}  // namespace braid::sql
