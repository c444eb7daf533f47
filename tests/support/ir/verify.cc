// SPDX-License-Identifier: Apache-2.0
#include "support/ir/verify.h"

#include <algorithm>
#include <string_view>
#include <unordered_set>

#include <fmt/format.h>

#include "query/lang/gq/ir/type_predicates.h"
#include "query/lang/gq/ir/typing.h"
#include "support/ir/expression_verifier.h"

namespace braid::ir {
namespace {

using Leaves = ExpressionVerifier::Leaves;

Status verify_parameters(const std::vector<Parameter>& parameters, bool allows_blobs) {
  std::unordered_set<std::string_view> names;
  for (const Parameter& parameter : parameters) {
    if (!names.insert(parameter.name).second) return broken("two parameters have one name");
    if (!allows_blobs && parameter.type.kind == columnar::ScalarKind::blob)
      return broken("a parameter is a Blob");
  }
  return Unit{};
}

/// Of `offset` and `limit`.
Status verify_count(ExpressionVerifier& verifier, const std::optional<Expression>& count) {
  if (!count) return Unit{};
  BRAID_TRY(verifier.verify(*count, {}));
  const auto* number = count->literal.as<std::int64_t>();
  const bool is_leaf = count->op == Operator::literal || count->op == Operator::parameter;
  const bool is_count = count->type.kind == ExpressionType::Kind::null || is_integer(count->type);
  if (is_leaf && is_count && !is_untyped_list(*count) && (number == nullptr || *number >= 0)) {
    return Unit{};
  }
  return broken("offset and limit are counts: integers from 0, literal or parameter");
}

Status verify_results(ExpressionVerifier& verifier, const ReadQuery& query) {
  const Leaves of_match{.variables = true, .patterns = true};
  if (!query.grouped && !(query.keys.empty() && query.aggregates.empty())) {
    return broken("keys or aggregates without groups");
  }
  for (const Expression& key : query.keys) {
    BRAID_TRY(verifier.verify(key, of_match));
    BRAID_TRY(check_column(key));
  }
  for (const Aggregate& each : query.aggregates) {
    BRAID_TRY(verifier.verify(each.argument, of_match));
    BRAID_ASSIGN(const Aggregate again, aggregate(each.function, each.distinct, each.argument));
    if (again != each) return broken("an aggregate that typing would make otherwise");
  }
  Leaves of_columns = of_match;
  if (query.grouped) of_columns = {.keys = true, .aggregates = true};
  if (query.columns.empty()) return broken("a read without columns");
  std::unordered_set<std::string_view> names;
  for (const Column& column : query.columns) {
    if (!names.insert(column.name).second) return broken("two columns have one name");
    BRAID_TRY(verifier.verify(column.value, of_columns));
    BRAID_TRY(check_column(column.value));
  }
  Leaves of_order = query.distinct ? Leaves{} : of_columns;
  of_order.outputs = true;
  for (const Order& order : query.order) {
    BRAID_TRY(verifier.verify(order.value, of_order));
    BRAID_TRY(check_order(order.value));
  }
  return Unit{};
}

Status verify_assignments(ExpressionVerifier& verifier, const Statement& statement,
                          const schema::RecordType& type) {
  const bool is_update = statement.kind == Statement::Kind::update;
  if (is_update && statement.assignments.empty()) return broken("an update that sets nothing");
  std::unordered_set<std::size_t> assigned;
  for (const Assignment& assignment : statement.assignments) {
    if (assignment.property >= type.properties.size()) return broken("there is no such property");
    if (!assigned.insert(assignment.property).second) return broken("a property is set twice");
    if (is_update && type.is_key_member(assignment.property)) return broken("a key is updated");
    BRAID_TRY(verifier.verify(assignment.value, {.variables = is_update}));
    BRAID_TRY(check_assignable(type.properties[assignment.property].type, assignment.value));
  }
  return Unit{};
}

Status verify_statement(const Statement& statement, const std::vector<Parameter>& parameters,
                        const schema::Schema& schema) {
  const bool is_insert = statement.kind == Statement::Kind::insert;
  const bool is_edge = statement.row.kind == Variable::Kind::edge;
  const std::vector<Variable> variables{statement.row};
  ExpressionVerifier verifier(parameters, variables, nullptr, schema);
  if (statement.row.kind == Variable::Kind::path) return broken("a change to a path");
  BRAID_TRY(verifier.bind(0, statement.row.kind));
  const schema::RecordType* type = schema.node_type(statement.row.table);
  if (is_edge) type = schema.edge_type(statement.row.table);

  for (const auto* id : {&statement.id, &statement.from, &statement.to}) {
    const bool is_wanted = is_insert && is_edge && id != &statement.id;
    if (!*id && !is_wanted) continue;
    const bool is_allowed = is_insert && (is_edge || id == &statement.id);
    if (!*id || !is_allowed) return broken("the ids of a row are missing, or not for this one");
    BRAID_TRY(verifier.verify(**id, {}));
    if (id != &statement.id && is_integer((*id)->type)) continue;
    if ((*id)->type.kind != ExpressionType::Kind::null && !is_text((*id)->type)) {
      return broken("an id that is no String");
    }
  }
  if (statement.kind == Statement::Kind::remove && !statement.assignments.empty()) {
    return broken("a removal that sets something");
  }
  BRAID_TRY(verify_assignments(verifier, statement, *type));
  if (!statement.where) return Unit{};
  if (is_insert) return broken("an insert with a condition");
  BRAID_TRY(verifier.verify(*statement.where, {.variables = true}));
  const ExpressionType& condition = statement.where->type;
  const bool is_condition = condition.kind == ExpressionType::Kind::null || is_bool(condition);
  return is_condition ? Status(Unit{}) : broken("a condition that is no Bool");
}

}  // namespace

Status verify(const ReadQuery& query, const schema::Schema& schema) {
  BRAID_TRY(verify_parameters(query.parameters, false));
  ExpressionVerifier verifier(query.parameters, query.variables, &query, schema);
  BRAID_TRY(verifier.match(query.match));  // N3
  BRAID_TRY(verify_results(verifier, query));
  BRAID_TRY(verify_count(verifier, query.offset));
  BRAID_TRY(verify_count(verifier, query.limit));
  return verifier.check_all_bound();
}

Status verify(const Mutation& mutation, const schema::Schema& schema) {
  BRAID_TRY(verify_parameters(mutation.parameters, true));
  if (mutation.statements.empty()) return broken("a mutation without statements");
  const auto removes = [](const Statement& s) { return s.kind == Statement::Kind::remove; };
  const auto& statements = mutation.statements;
  const auto removals = std::count_if(statements.begin(), statements.end(), removes);
  if (removals != 0 && static_cast<std::size_t>(removals) != statements.size()) {
    return broken("a mutation that removes and also writes (D2)");
  }
  for (const Statement& statement : statements) {
    BRAID_TRY(verify_statement(statement, mutation.parameters, schema));
  }
  return Unit{};
}

}  // namespace braid::ir
