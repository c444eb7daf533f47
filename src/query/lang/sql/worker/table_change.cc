// SPDX-License-Identifier: Apache-2.0
// Plans CREATE TABLE, ALTER TABLE and DROP TABLE. Nothing can depend on a user table or on one of
// its columns, so CASCADE and RESTRICT mean the same.
#include <duckdb/common/serializer/binary_serializer.hpp>
#include <duckdb/common/serializer/memory_stream.hpp>
#include <duckdb/common/type_visitor.hpp>
#include <duckdb/parser/constraints/list.hpp>
#include <duckdb/parser/parsed_data/create_table_info.hpp>
#include <duckdb/parser/parser.hpp>
#include <duckdb/parser/statement/alter_statement.hpp>
#include <duckdb/parser/statement/create_statement.hpp>
#include <duckdb/parser/statement/drop_statement.hpp>

#include "query/lang/sql/worker/change_plan.h"

namespace braid::sql {
namespace {

std::string all_fields(const db::ParseInfo& info) {
  db::SerializationOptions options;
  options.serialization_compatibility = db::SerializationCompatibility::Latest();
  db::MemoryStream bytes;
  db::BinarySerializer::Serialize(info, bytes, std::move(options));
  return {db::const_char_ptr_cast(bytes.GetData()), bytes.GetPosition()};
}

void check_all_known(const db::ParseInfo& given, const db::ParseInfo& known) {
  if (all_fields(given) != all_fields(known)) refuse_feature("an option of this statement");
}

/// The fields of a column that are translated.
db::ColumnDefinition known_column(const db::ColumnDefinition& column) {
  if (column.Generated()) refuse_feature("a generated column");
  db::ColumnDefinition known(column.Name(), column.Type());
  known.SetCompressionType(column.CompressionType());  // changes no result
  if (column.HasDefaultValue()) known.SetDefaultValue(column.DefaultValue().Copy());
  return known;
}

Message describe_column(Database& database, const db::ColumnDefinition& column) {
  check_column_type(column.Type());
  std::string expression;
  bool is_volatile = false;
  if (column.HasDefaultValue()) {
    if (column.DefaultValue().HasSubquery()) refuse_feature("a subquery in DEFAULT");
    is_volatile = database.is_volatile_default(column.DefaultValue());
    expression = column.DefaultValue().ToString();
  }
  const db::Value initial =
      database.evaluate(expression.empty() ? "NULL" : expression, column.Type().ToString());
  return make_fields({{"name", column.Name()},
                      {"type", initial.type().ToString()},
                      {"default", expression},
                      {"is_volatile", is_volatile},
                      {"initial", to_stored(initial)}});
}

/// Keys are compared by their stored form, in which equal values of these types can differ.
Value::List key_columns(const db::UniqueConstraint& primary, const db::ColumnList& columns) {
  db::vector<std::string> names = primary.GetColumnNames();
  if (primary.HasIndex()) names = {columns.GetColumn(primary.GetIndex()).Name()};
  const auto has_several_forms = [](const db::LogicalType& each) {
    return each.IsFloating() || each.id() == db::LogicalTypeId::INTERVAL;
  };
  for (const std::string& name : names) {
    if (!columns.ColumnExists(name)) continue;  // the parent reports it
    const db::LogicalType& type = columns.GetColumn(name).Type();
    if (!type.IsFloating() && db::TypeVisitor::Contains(type, has_several_forms))
      refuse_feature("a primary key of the type " + type.ToString());
  }
  return {names.begin(), names.end()};
}

ChangePlan plan_create(Database& database, db::CreateInfo& any) {
  if (any.type != db::CatalogType::TABLE_ENTRY) refuse_feature("CREATE of anything but a table");
  auto& info = any.Cast<db::CreateTableInfo>();
  if (info.temporary) refuse_feature("a temporary table");
  if (info.query && !info.columns.empty()) refuse_feature("a column list in CREATE TABLE AS");
  check_qualifiers(info.catalog, info.schema);
  db::CreateTableInfo known(info.catalog, info.schema, info.table);
  known.sql = info.sql;
  const bool is_optional = info.on_conflict == db::OnCreateConflict::IGNORE_ON_CONFLICT;
  const bool replaces = info.on_conflict == db::OnCreateConflict::REPLACE_ON_CONFLICT;
  if (is_optional || replaces) known.on_conflict = info.on_conflict;
  Value::List columns;
  Value::List required;
  Value::List key;
  for (const auto& column : info.columns.Logical()) {
    known.columns.AddColumn(known_column(column));
    columns.emplace_back(describe_column(database, column));
  }
  for (const auto& constraint : info.constraints) {
    if (constraint->type == db::ConstraintType::NOT_NULL) {
      const db::LogicalIndex index = constraint->Cast<db::NotNullConstraint>().index;
      known.constraints.push_back(db::make_uniq<db::NotNullConstraint>(index));
      required.emplace_back(info.columns.GetColumn(index).Name());
      continue;
    }
    if (constraint->type != db::ConstraintType::UNIQUE ||
        !constraint->Cast<db::UniqueConstraint>().IsPrimaryKey())
      refuse_feature("a constraint other than PRIMARY KEY and NOT NULL");
    if (!key.empty()) throw db::BinderException("a table can have only one primary key");
    const auto& primary = constraint->Cast<db::UniqueConstraint>();
    auto known_key = db::make_uniq<db::UniqueConstraint>(primary.GetColumnNames(), true);
    if (primary.HasIndex()) known_key->SetIndex(primary.GetIndex());
    known.constraints.push_back(std::move(known_key));
    key = key_columns(primary, info.columns);
  }
  ChangePlan plan{make_fields({{"action", "create"},
                               {"table", info.table},
                               {"definitions", columns},
                               {"required", required},
                               {"key", key},
                               {"is_optional", is_optional},
                               {"replaces", replaces}}),
                  std::move(info.query)};
  check_all_known(info, known);
  return plan;
}

/// A default such as uuid() has a query, with a value for each existing row.
ChangePlan plan_add_column(Database& database, const db::AddColumnInfo& add) {
  const Message column = describe_column(database, add.new_column);
  ChangePlan plan{make_fields({{"action", "add_column"},
                               {"column", add.new_column.Name()},
                               {"definition", column},
                               {"is_column_optional", add.if_column_not_exists}})};
  const auto table = database.find_table(add.name);
  if (!field<bool>(column, "is_volatile") || !table) return plan;
  const std::string id = db::KeywordHelper::WriteQuoted(kRowIdColumn, '"');
  db::Parser parser;
  parser.ParseQuery("SELECT id, CAST((" + field(column, "default") + ") AS " +
                    field(column, "type") + ") FROM (SELECT " + id + " AS id FROM braid_scan(" +
                    std::to_string(*table) + ", true))");
  plan.query = std::move(parser.statements.at(0));
  return plan;
}

ChangePlan plan_alteration(Database& database, const db::AlterTableInfo& info) {
  const db::AlterEntryData table(info.catalog, info.schema, info.name, info.if_not_found);
  switch (info.alter_table_type) {
    case db::AlterTableType::RENAME_TABLE: {
      const std::string& name = info.Cast<db::RenameTableInfo>().new_table_name;
      check_all_known(info, db::RenameTableInfo(table, name));
      return {make_fields({{"action", "rename"}, {"to", name}})};
    }
    case db::AlterTableType::RENAME_COLUMN: {
      const auto& rename = info.Cast<db::RenameColumnInfo>();
      check_all_known(info, db::RenameColumnInfo(table, rename.old_name, rename.new_name));
      return {make_fields(
          {{"action", "rename_column"}, {"column", rename.old_name}, {"to", rename.new_name}})};
    }
    case db::AlterTableType::ADD_COLUMN: {
      const auto& add = info.Cast<db::AddColumnInfo>();
      check_all_known(
          info, db::AddColumnInfo(table, known_column(add.new_column), add.if_column_not_exists));
      return plan_add_column(database, add);
    }
    case db::AlterTableType::REMOVE_COLUMN: {
      const auto& drop = info.Cast<db::RemoveColumnInfo>();
      check_all_known(info, db::RemoveColumnInfo(table, drop.removed_column, drop.if_column_exists,
                                                 drop.cascade));
      return {make_fields({{"action", "drop_column"},
                           {"column", drop.removed_column},
                           {"is_column_optional", drop.if_column_exists}})};
    }
    case db::AlterTableType::SET_NOT_NULL: {
      const std::string& name = info.Cast<db::SetNotNullInfo>().column_name;
      check_all_known(info, db::SetNotNullInfo(table, name));
      return {make_fields({{"action", "set_not_null"}, {"column", name}})};
    }
    case db::AlterTableType::DROP_NOT_NULL: {
      const std::string& name = info.Cast<db::DropNotNullInfo>().column_name;
      check_all_known(info, db::DropNotNullInfo(table, name));
      return {make_fields({{"action", "drop_not_null"}, {"column", name}})};
    }
    default: refuse_feature("this form of ALTER TABLE");
  }
}

ChangePlan plan_drop(const db::DropInfo& info) {
  db::DropInfo known;
  known.type = db::CatalogType::TABLE_ENTRY;
  known.catalog = info.catalog;
  known.schema = info.schema;
  known.name = info.name;
  known.if_not_found = info.if_not_found;
  known.cascade = info.cascade;
  check_all_known(info, known);
  return {make_fields({{"action", "drop"}})};
}

template <class Info>
ChangePlan on_existing_table(ChangePlan plan, const Info& info) {
  check_qualifiers(info.catalog, info.schema);
  set_field(plan.header, "table", info.name);
  set_field(plan.header, "is_optional", info.if_not_found == db::OnEntryNotFound::RETURN_NULL);
  return plan;
}

}  // namespace

void check_column_type(const db::LogicalType& type) {
  const auto has_collation = [](const db::LogicalType& each) {
    return !db::StringType::GetCollation(each).empty();
  };
  if (db::TypeVisitor::Contains(type, has_collation)) refuse_feature("COLLATE on a column");
}

ChangePlan plan_table_change(Database& database, db::SQLStatement& statement) {
  if (statement.type == db::StatementType::CREATE_STATEMENT)
    return plan_create(database, *statement.Cast<db::CreateStatement>().info);
  if (statement.type == db::StatementType::DROP_STATEMENT) {
    const db::DropInfo& info = *statement.Cast<db::DropStatement>().info;
    if (info.type == db::CatalogType::TABLE_ENTRY) return on_existing_table(plan_drop(info), info);
  }
  if (statement.type == db::StatementType::ALTER_STATEMENT) {
    const db::AlterInfo& info = *statement.Cast<db::AlterStatement>().info;
    if (info.type == db::AlterType::ALTER_TABLE)
      return on_existing_table(plan_alteration(database, info.Cast<db::AlterTableInfo>()), info);
  }
  refuse_feature("this form of " + db::StatementTypeToString(statement.type));
}

}  // namespace braid::sql
