// SPDX-License-Identifier: Apache-2.0
#include "query/lang/cypher/lowerer.h"

#include <fmt/format.h>

#include "base/util/quoting.h"
#include "base/util/similar_name.h"
#include "query/lang/cypher/id_guards.h"
#include "query/lang/cypher/inference.h"

namespace braid::cypher {

Expression let(Slot slot, Expression value, Expression body) {
  Expression out = algebra::binary(Expression::Kind::let, std::move(value), std::move(body));
  out.slot = slot;
  return out;
}

Expression element_at(Expression list, std::size_t position) {
  return algebra::binary(Expression::Kind::subscript, std::move(list),
                         algebra::literal(datum::Datum::natural(position)));
}

Expression nested_relation(Expression::Kind kind, Relation relation, Slot slot) {
  return {.kind = kind, .slot = slot, .relation = std::make_shared<Relation>(std::move(relation))};
}

Expression path_value(const PathSlots& slots) {
  Expression out = algebra::unary(Expression::Kind::path, algebra::slot_value(slots.nodes[0]));
  for (const Slot edge : slots.edges) out.operands.push_back(algebra::slot_value(edge));
  return out;
}

void emit_path(const PathSlots& slots, Relation& out) {
  if (slots.path) emit(out, algebra::Project{{algebra::Binding{*slots.path, path_value(slots)}}});
}

void emit_apply(bool is_optional, Relation inner, Relation& out) {
  using Kind = algebra::Apply::Kind;
  emit(out, algebra::Apply{is_optional ? Kind::optional : Kind::inner, std::move(inner)});
}

Result<algebra::Statement> Lowerer::lower_statement(const SyntaxTree& tree,
                                                    const Surroundings& surroundings) {
  element_parameters_ = {surroundings.element_parameters.begin(),
                         surroundings.element_parameters.end()};
  comparisons_.begin(tree);
  statement_.mode = tree.mode;
  statement_.has_integer_ids = tree.has_integer_ids;
  if (tree.used_database != nullptr) lower_use(*tree.used_database);
  if (tree.root != nullptr) {
    const ResultColumns given = bind_parameters(surroundings.variables);
    for (ResultColumn& column :
         lower_query(*tree.root, nullptr, Context::statement, statement_.relation, given)) {
      statement_.outputs.push_back(
          {std::move(column.name), column.variable.slot, {}, column_type(column.variable.type)});
    }
  }
  comparisons_.finish();
  finish_imports();
  check_commands(tree);
  if (error_) return *error_;
  if (surroundings.is_in_write) emit(statement_.relation, algebra::Delete{});
  if (tree.has_integer_ids) guard_integer_ids(statement_, schema_);
  if (algebra::writes(statement_.relation)) {
    if (reads_ids_) guard_ids(statement_, schema_);
    if (has_match_) order_matches(statement_, schema_, parameter_slots_);
  }
  return std::move(statement_);
}

void Lowerer::check(const Status& status) {
  if (!status && !error_) error_ = status.error();
}

Typed Lowerer::fail(std::string_view reason, std::string message, SourceSpan span) {
  if (!error_) error_ = semantic_error(reason, std::move(message), span);
  return {};
}

void Lowerer::require(const StaticType& actual, TypeSet wanted, std::string_view what,
                      SourceSpan span) {
  if ((actual.types & wanted) != 0) return;
  fail("InvalidArgumentType",
       fmt::format("{} expects {}, but got {}", what, describe(wanted), describe(actual.types)),
       span);
}

Typed Lowerer::read(const Variable& variable) {
  reads_.push_back(variable.slot);
  return {algebra::slot_value(variable.slot), variable.type};
}

const Variable* Lowerer::find_variable(std::string_view name, const Scope& scope, SourceSpan span) {
  if (name.empty()) return nullptr;
  const Variable* variable = scope.find(name);
  if (variable == nullptr && scope.is_ungrouped(name)) {
    fail("AmbiguousAggregationExpression",
         cited(name) +
             " is used next to an aggregate but is not a grouping key; make it a column of its "
             "own, and list it in any GROUP BY",
         span);
  }
  return variable;
}

Typed Lowerer::undefined(std::string_view name, const Scope& scope, SourceSpan span) {
  if (error_) return {};
  const std::string similar =
      base::did_you_mean(name, scope.visible_names(), std::identity{}, base::cypher_name);
  check(semantic_error("UndefinedVariable", "the variable " + cited(name) + " is not defined", span)
            .with("remedy",
                  similar.empty()
                      ? "define it in an earlier clause, and list it in each WITH after that"
                      : similar));
  return {};
}

Slot Lowerer::declare(const std::string& name, const StaticType& type, Scope& scope) {
  const Slot slot = statement_.add_slot(name);
  if (!name.empty()) scope.variables[name] = {slot, type};
  if (type.inferred.source != nullptr) parameter_slots_.insert(slot);
  return slot;
}

void Lowerer::require_new(const std::string& name, const Scope& scope, SourceSpan span) {
  if (find_variable(name, scope, span) == nullptr) return;
  fail("VariableAlreadyBound",
       "the variable " + cited(name) + " is already defined; use another name", span);
}

void Lowerer::count_expansion(std::size_t variables, SourceSpan span) {
  expanded_variables_ += variables;
  if (expanded_variables_ <= kExpandedVariablesMax) return;
  check(limit_error(kExpandedVariablesMax, "variables in the expansions of `*`", span));
}

Expression Lowerer::parameter(const std::string& name) {
  const auto [entry, is_new] = parameters_.try_emplace(name, parameters_.size());
  if (is_new) statement_.parameters.push_back(name);
  return algebra::parameter(entry->second);
}

Typed Lowerer::lower_parameter(const std::string& name) {
  Typed out{parameter(name)};
  // The analysis of writes assumes that a bare parameter holds no node or relationship.
  if (element_parameters_.contains(name))
    return {algebra::unary(Expression::Kind::coalesce, std::move(out.value))};
  out.type.inferred.source = std::make_shared<const ParameterPart>(ParameterPart{name});
  return out;
}

ResultColumns Lowerer::bind_parameters(std::span<const std::string> names) {
  ResultColumns columns;
  algebra::Project values;
  for (const std::string& name : names) {
    Typed given = lower_parameter(name);
    columns.push_back({name, {statement_.add_slot(name), std::move(given.type)}});
    values.bindings.push_back({columns.back().variable.slot, std::move(given.value)});
  }
  if (!names.empty()) emit(statement_.relation, std::move(values));
  return columns;
}

}  // namespace braid::cypher
