// SPDX-License-Identifier: Apache-2.0
// Plans INSERT, UPDATE and DELETE.
#include <algorithm>

#include <duckdb/parser/expression/list.hpp>
#include <duckdb/parser/parser.hpp>
#include <duckdb/parser/query_node/cte_node.hpp>
#include <duckdb/parser/query_node/select_node.hpp>
#include <duckdb/parser/statement/delete_statement.hpp>
#include <duckdb/parser/statement/insert_statement.hpp>
#include <duckdb/parser/statement/update_statement.hpp>
#include <duckdb/parser/tableref/list.hpp>

#include "lang/sql/worker/change_plan.h"

namespace braid::sql {
namespace {

using Parsed = db::unique_ptr<db::ParsedExpression>;

Parsed parse_expression(const std::string& text) {
  return std::move(db::Parser::ParseExpressionList(text.empty() ? "NULL" : text)[0]);
}

db::unique_ptr<db::QueryNode> with_ctes(db::unique_ptr<db::QueryNode> node,
                                        db::CommonTableExpressionMap& ctes) {
  node->cte_map = ctes.Copy();
  for (auto at = ctes.map.rbegin(); at != ctes.map.rend(); ++at) {
    auto outer = db::make_uniq<db::CTENode>();
    outer->ctename = at->first;
    outer->aliases = at->second->aliases;
    outer->query = at->second->query->node->Copy();
    outer->cte_map = ctes.Copy();
    outer->child = std::move(node);
    node = std::move(outer);
  }
  return node;
}

class RowChange {
 public:
  RowChange(const TableShape& table, std::size_t number) : table_(table), number_(number) {}

  ChangePlan plan(db::InsertStatement& insert) {
    check_schema(insert.schema);
    if (insert.default_values) refuse_feature("DEFAULT VALUES");
    if (insert.column_order == db::InsertColumnOrder::INSERT_BY_NAME) refuse_feature("BY NAME");
    if (const auto& conflict = insert.on_conflict_info) {
      if (conflict->action_type == db::OnConflictAction::UPDATE || conflict->condition ||
          !conflict->indexed_columns.empty())
        refuse_feature(
            "ON CONFLICT with columns or DO UPDATE (use INSERT OR REPLACE or INSERT OR IGNORE)");
      set_field(plan_.header, "on_conflict",
                conflict->action_type == db::OnConflictAction::NOTHING ? "ignore" : "replace");
    }
    for (const std::string& name : insert.columns) assign(name);
    for (std::size_t i = 0; insert.columns.empty() && i < table_.insert_columns; ++i)
      assign(table_.columns[i]);
    if (auto list = insert.GetValuesList(); list && list->values[0].size() == columns_.size()) {
      list->expected_types = plan_.types;
      list->expected_names.clear();
      for (std::size_t i = 0; i < columns_.size(); ++i) {
        list->expected_names.push_back(table_.columns[columns_[i]]);
        for (auto& row : list->values) row[i] = or_default(std::move(row[i]), columns_[i]);
      }
    }
    select_->from_table = db::make_uniq<db::SubqueryRef>(std::move(insert.select_statement));
    select_->select_list.push_back(db::make_uniq<db::StarExpression>());
    for (std::size_t i = 0; i < table_.columns.size(); ++i) {
      if (table_.defaults[i].empty() || std::ranges::count(columns_, i) != 0) continue;
      assign(table_.columns[i]);
      select_->select_list.push_back(parse_expression(table_.defaults[i]));
    }
    return finish("insert", insert);
  }

  ChangePlan plan(db::UpdateStatement& update) {
    db::UpdateSetInfo& set = *update.set_info;
    select_row_ids(update.table->Cast<db::BaseTableRef>(), std::move(set.condition));
    if (update.from_table) join(std::move(update.from_table));
    for (std::size_t i = 0; i < set.columns.size(); ++i) {
      assign(set.columns[i]);
      select_->select_list.push_back(or_default(std::move(set.expressions[i]), columns_.back()));
    }
    return finish("update", update);
  }

  ChangePlan plan(db::DeleteStatement& remove) {
    select_row_ids(remove.table->Cast<db::BaseTableRef>(), std::move(remove.condition));
    for (auto& other : remove.using_clauses) join(std::move(other));
    return finish("delete", remove);
  }

 private:
  void assign(const std::string& name) {
    std::size_t i = 0;
    while (i < table_.columns.size() && !same_name(table_.columns[i], name)) ++i;
    if (i == table_.columns.size())
      throw db::BinderException("the table " + table_.name + " has no column " + name);
    if (std::ranges::count(columns_, i) != 0)
      throw db::BinderException("the column " + name + " is assigned twice");
    columns_.push_back(i);
    plan_.types.push_back(table_.types[i]);
  }

  Parsed or_default(Parsed value, std::size_t column) const {
    if (value->type != db::ExpressionType::VALUE_DEFAULT) return value;
    return parse_expression(table_.defaults[column]);
  }

  void select_row_ids(const db::BaseTableRef& target, Parsed condition) {
    check_schema(target.schema_name);
    auto scan = db::make_uniq<db::TableFunctionRef>();
    scan->function = parse_expression("braid_scan(" + std::to_string(number_) + ", true)");
    scan->alias = target.alias.empty() ? table_.name : target.alias;
    select_->select_list.push_back(
        db::make_uniq<db::ColumnRefExpression>(kRowIdColumn, scan->alias));
    select_->from_table = std::move(scan);
    select_->where_clause = std::move(condition);
    plan_.types.emplace_back(db::LogicalType::BLOB);
  }

  void join(db::unique_ptr<db::TableRef> other) {
    auto product = db::make_uniq<db::JoinRef>(db::JoinRefType::CROSS);
    product->left = std::move(select_->from_table);
    product->right = std::move(other);
    select_->from_table = std::move(product);
  }

  template <class Statement>
  ChangePlan finish(const char* action, Statement& statement) {
    if (!statement.returning_list.empty()) refuse_feature("RETURNING");
    auto query = db::make_uniq<db::SelectStatement>();
    query->node = with_ctes(std::move(select_), statement.cte_map);
    plan_.query = std::move(query);
    set_field(plan_.header, "action", action);
    set_field(plan_.header, "table", table_.name);
    set_field(plan_.header, "assigned", Value::List(columns_.begin(), columns_.end()));
    return std::move(plan_);
  }

  const TableShape& table_;
  std::size_t number_;
  std::vector<std::uint64_t> columns_;
  db::unique_ptr<db::SelectNode> select_ = db::make_uniq<db::SelectNode>();
  ChangePlan plan_;
};

}  // namespace

std::string target_of(const db::SQLStatement& statement) {
  switch (statement.type) {
    case db::StatementType::INSERT_STATEMENT: return statement.Cast<db::InsertStatement>().table;
    case db::StatementType::UPDATE_STATEMENT:
      return statement.Cast<db::UpdateStatement>().table->Cast<db::BaseTableRef>().table_name;
    case db::StatementType::DELETE_STATEMENT:
      return statement.Cast<db::DeleteStatement>().table->Cast<db::BaseTableRef>().table_name;
    default: return {};
  }
}

ChangePlan plan_row_change(Database& database, db::SQLStatement& statement) {
  const std::string name = target_of(statement);
  for (std::size_t i = 0; i < database.tables().size(); ++i) {
    if (!same_name(database.tables()[i].name, name)) continue;
    RowChange change(database.tables()[i], i);
    if (statement.type == db::StatementType::INSERT_STATEMENT)
      return change.plan(statement.Cast<db::InsertStatement>());
    if (statement.type == db::StatementType::UPDATE_STATEMENT)
      return change.plan(statement.Cast<db::UpdateStatement>());
    return change.plan(statement.Cast<db::DeleteStatement>());
  }
  throw db::CatalogException("there is no table " + name + "; SHOW TABLES lists the tables");
}

}  // namespace braid::sql
