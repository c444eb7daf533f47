// SPDX-License-Identifier: Apache-2.0
// Plans INSERT, UPDATE and DELETE.
#include <algorithm>

#include <duckdb/parser/expression/list.hpp>
#include <duckdb/parser/parsed_expression_iterator.hpp>
#include <duckdb/parser/parser.hpp>
#include <duckdb/parser/query_node/cte_node.hpp>
#include <duckdb/parser/query_node/select_node.hpp>
#include <duckdb/parser/statement/delete_statement.hpp>
#include <duckdb/parser/statement/insert_statement.hpp>
#include <duckdb/parser/statement/update_statement.hpp>
#include <duckdb/parser/tableref/list.hpp>

#include "base/util/ascii.h"
#include "query/lang/sql/worker/change_plan.h"

namespace braid::sql {
namespace {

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
    outer->materialized = at->second->materialized;
    outer->query = at->second->query->node->Copy();
    outer->cte_map = ctes.Copy();
    outer->child = std::move(node);
    node = std::move(outer);
  }
  return node;
}

/// Refuses what a query allows in an expression, but an UPDATE or DELETE does not.
void check_row_expression(const db::ParsedExpression& expression) {
  constexpr std::string_view kSetFunctions[] = {"unnest", "unlist", "generate_subscripts",
                                                "regexp_split_to_table"};
  const db::ExpressionClass kind = expression.GetExpressionClass();
  if (kind == db::ExpressionClass::STAR || kind == db::ExpressionClass::WINDOW ||
      (kind == db::ExpressionClass::FUNCTION &&
       std::ranges::count(kSetFunctions, expression.Cast<db::FunctionExpression>().function_name) !=
           0))
    throw db::BinderException(expression, "UPDATE and DELETE allow %s only in a subquery",
                              expression.ToString());
  db::ParsedExpressionIterator::EnumerateChildren(expression, check_row_expression);
}

bool has_star(const db::ParsedExpression& expression) {
  bool found = expression.GetExpressionClass() == db::ExpressionClass::STAR;
  db::ParsedExpressionIterator::EnumerateChildren(
      expression, [&](const db::ParsedExpression& child) { found = found || has_star(child); });
  return found;
}

/// Whether the expression may read a column with this name, other than in a subquery's own scan.
/// With `but_in_sums`, a term of a sum or difference does not count.
bool mentions(const db::ParsedExpression& expression, const std::string& name, bool but_in_sums) {
  const db::ExpressionClass kind = expression.GetExpressionClass();
  if (kind == db::ExpressionClass::SUBQUERY) return expression.ToString().find(name) != name.npos;
  if (kind == db::ExpressionClass::COLUMN_REF)
    return !but_in_sums &&
           base::same_name(expression.Cast<db::ColumnRefExpression>().GetColumnName(), name);
  const std::string function = kind == db::ExpressionClass::FUNCTION
                                   ? expression.Cast<db::FunctionExpression>().function_name
                                   : "";
  const bool is_sum = function == "+" || function == "-" ||
                      expression.type == db::ExpressionType::OPERATOR_COALESCE;
  bool found = false;
  db::ParsedExpressionIterator::EnumerateChildren(
      expression, [&](const db::ParsedExpression& child) {
        found = found || mentions(child, name, but_in_sums && is_sum);
      });
  return found;
}

/// The fields of a target that are translated.
db::unique_ptr<db::TableRef> known_target(const db::TableRef& any) {
  const auto& target = any.Cast<db::BaseTableRef>();
  check_qualifiers(target.catalog_name, target.schema_name);
  auto known = db::make_uniq<db::BaseTableRef>();
  known->catalog_name = target.catalog_name;
  known->schema_name = target.schema_name;
  known->table_name = target.table_name;
  known->alias = target.alias;
  return known;
}

class RowChange {
 public:
  RowChange(const TableShape& table, std::size_t number, StatementParameters& parameters)
      : table_(table), number_(number), parameters_(parameters) {}

  ChangePlan plan(db::InsertStatement& insert) {
    check_qualifiers(insert.catalog, insert.schema);
    if (insert.default_values) refuse_feature("DEFAULT VALUES");
    if (insert.column_order == db::InsertColumnOrder::INSERT_BY_NAME) refuse_feature("BY NAME");
    db::InsertStatement known;
    known.catalog = insert.catalog;
    known.schema = insert.schema;
    known.table = insert.table;
    known.columns = insert.columns;
    if (insert.table_ref) known.table_ref = known_target(*insert.table_ref);
    if (insert.on_conflict_info) known.on_conflict_info = on_conflict(*insert.on_conflict_info);
    for (const std::string& name : insert.columns) assign(name);
    for (std::size_t i = 0; insert.columns.empty() && i < table_.insert_columns; ++i)
      assign(table_.columns[i]);
    set_field(plan_.header, "given", std::uint64_t{columns_.size()});
    prepare_source(insert);
    select_->from_table = db::make_uniq<db::SubqueryRef>(std::move(insert.select_statement));
    select_->select_list.push_back(db::make_uniq<db::StarExpression>());
    insert.default_values = known.default_values = true;  // an INSERT without a source
    for (std::size_t i = 0; i < table_.columns.size(); ++i) {
      if (table_.defaults[i].empty() || std::ranges::count(columns_, i) != 0) continue;
      assign(table_.columns[i]);
      select_->select_list.push_back(parse_expression(table_.defaults[i]));
    }
    return finish("insert", insert, known);
  }

  ChangePlan plan(db::UpdateStatement& update) {
    db::UpdateStatement known;
    known.table = known_target(*update.table);
    known.set_info = db::make_uniq<db::UpdateSetInfo>();
    db::UpdateSetInfo& set = *update.set_info;
    select_row_ids(update, std::move(set.condition));
    if (update.from_table) join(std::move(update.from_table));
    for (std::size_t i = 0; i < set.columns.size(); ++i) {
      assign(set.columns[i]);
      check_row_expression(*set.expressions[i]);
      prepare_value(set.expressions[i], columns_.back());
    }
    describe_relative(set);
    for (Parsed& value : set.expressions) select_->select_list.push_back(std::move(value));
    set.columns.clear();
    set.expressions.clear();
    return finish("update", update, known);
  }

  ChangePlan plan(db::DeleteStatement& remove) {
    db::DeleteStatement known;
    known.table = known_target(*remove.table);
    select_row_ids(remove, std::move(remove.condition));
    for (auto& other : remove.using_clauses) join(std::move(other));
    remove.using_clauses.clear();
    return finish("delete", remove, known);
  }

 private:
  db::unique_ptr<db::OnConflictInfo> on_conflict(const db::OnConflictInfo& conflict) {
    const bool ignores = conflict.action_type == db::OnConflictAction::NOTHING;
    if ((!ignores && conflict.action_type != db::OnConflictAction::REPLACE) || conflict.condition ||
        !conflict.indexed_columns.empty())
      refuse_feature(
          "ON CONFLICT with columns or DO UPDATE (use INSERT OR REPLACE or INSERT OR IGNORE)");
    set_field(plan_.header, "on_conflict", ignores ? "ignore" : "replace");
    auto known = db::make_uniq<db::OnConflictInfo>();
    known->action_type = conflict.action_type;
    return known;
  }

  /// Lists the columns that are set from their own values, and those that are read for no more.
  void describe_relative(const db::UpdateSetInfo& set) {
    Value::List relative;
    Value::List only_relative;
    for (std::size_t i = 0; i < columns_.size(); ++i) {
      const std::string& name = table_.columns[columns_[i]];
      if (!mentions(*set.expressions[i], name, false)) continue;
      relative.emplace_back(columns_[i]);
      bool is_read = select_->where_clause && mentions(*select_->where_clause, name, false);
      for (std::size_t other = 0; other < columns_.size(); ++other)
        is_read = is_read || mentions(*set.expressions[other], name, other == i);
      if (!is_read) only_relative.emplace_back(columns_[i]);
    }
    set_field(plan_.header, "relative", std::move(relative));
    set_field(plan_.header, "only_relative", std::move(only_relative));
  }

  /// Tells each value of an INSERT's source its column, where the syntax shows it.
  void prepare_source(db::InsertStatement& insert) {
    if (auto list = insert.GetValuesList(); list && list->values[0].size() == columns_.size()) {
      list->expected_types = plan_.types;
      list->expected_names.clear();
      for (std::size_t i = 0; i < columns_.size(); ++i) {
        list->expected_names.push_back(table_.columns[columns_[i]]);
        for (auto& row : list->values) prepare_value(row[i], columns_[i]);
      }
    } else {
      prepare_query(*insert.select_statement->node);
    }
  }

  void prepare_query(db::QueryNode& node) {
    if (node.type == db::QueryNodeType::CTE_NODE) prepare_query(*node.Cast<db::CTENode>().child);
    if (node.type != db::QueryNodeType::SELECT_NODE) return;
    auto& items = node.Cast<db::SelectNode>().select_list;
    if (items.size() != columns_.size() ||
        std::ranges::any_of(items, [](const Parsed& each) { return has_star(*each); }))
      return;
    for (std::size_t i = 0; i < items.size(); ++i)
      parameters_.assign(items[i], plan_.types[i], table_.is_schemaless);
  }

  void assign(const std::string& name) {
    std::size_t i = 0;
    while (i < table_.columns.size() && !base::same_name(table_.columns[i], name)) ++i;
    if (i == table_.columns.size())
      throw db::BinderException("the table " + table_.name + " has no column " + name);
    if (std::ranges::count(columns_, i) != 0)
      throw db::BinderException("the column " + name + " is assigned twice");
    columns_.push_back(i);
    plan_.types.push_back(table_.types[i]);
  }

  void prepare_value(Parsed& value, std::size_t column) {
    if (value->type == db::ExpressionType::VALUE_DEFAULT)
      value = parse_expression(table_.defaults[column]);
    parameters_.assign(value, table_.types[column], table_.is_schemaless);
  }

  template <class Statement>
  void select_row_ids(const Statement& statement, Parsed condition) {
    const auto& target = statement.table->template Cast<db::BaseTableRef>();
    if (target.schema_name.empty() && statement.cte_map.map.contains(target.table_name))
      throw db::BinderException(target.table_name +
                                " names a WITH query, which cannot be changed; rename the query");
    if (condition) check_row_expression(*condition);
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

  /// `rest` is what the planner has left of the statement.
  template <class Statement>
  ChangePlan finish(const char* action, Statement& rest, const Statement& known) {
    if (!rest.returning_list.empty()) refuse_feature("RETURNING");
    auto query = db::make_uniq<db::SelectStatement>();
    query->node = with_ctes(std::move(select_), rest.cte_map);
    rest.cte_map = db::CommonTableExpressionMap();
    if (rest.ToString() != known.ToString()) refuse_feature("a clause in " + rest.ToString());
    plan_.query = std::move(query);
    plan_.is_for_user_table = !table_.is_of_graph;
    set_field(plan_.header, "action", action);
    set_field(plan_.header, "table", table_.name);
    set_field(plan_.header, "assigned", Value::List(columns_.begin(), columns_.end()));
    return std::move(plan_);
  }

  const TableShape& table_;
  std::size_t number_;
  StatementParameters& parameters_;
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

ChangePlan plan_row_change(Database& database, db::SQLStatement& statement,
                           StatementParameters& parameters) {
  const std::string name = target_of(statement);
  const auto number = database.find_table(name);
  if (!number)
    throw db::CatalogException("there is no table " + name + "; SHOW TABLES lists the tables");
  RowChange change(database.tables()[*number], *number, parameters);
  if (statement.type == db::StatementType::INSERT_STATEMENT)
    return change.plan(statement.Cast<db::InsertStatement>());
  if (statement.type == db::StatementType::UPDATE_STATEMENT)
    return change.plan(statement.Cast<db::UpdateStatement>());
  return change.plan(statement.Cast<db::DeleteStatement>());
}

}  // namespace braid::sql
