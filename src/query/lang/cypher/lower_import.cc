// SPDX-License-Identifier: Apache-2.0
// Lowers LOAD CSV and IN TRANSACTIONS to the calls of plan/external_calls.h.
#include <memory>
#include <utility>

#include "query/lang/cypher/lowerer.h"
#include "query/plan/external_calls.h"

namespace braid::cypher {
namespace {

using algebra::External;

void bind_csv_functions(Relation& relation, const algebra::ProcedureCall* outer);

/// `load`: the LOAD CSV that the row comes from, or null.
void bind_csv_functions(Expression& value, const algebra::ProcedureCall* load) {
  if (value.function != nullptr && !value.function->apply) {
    const std::size_t result = value.function->name == "linenumber" ? 1 : 2;
    value = load == nullptr ? algebra::literal({}) : algebra::slot_value(load->slots[result]);
  }
  for (Expression& operand : value.operands) bind_csv_functions(operand, load);
  if (value.relation == nullptr) return;
  Relation inner = *value.relation;
  bind_csv_functions(inner, load);
  value.relation = std::make_shared<const Relation>(std::move(inner));
}

void bind_csv_functions(Relation& relation, const algebra::ProcedureCall* outer) {
  const algebra::ProcedureCall* load = outer;
  for (algebra::Operator& op : relation) {
    const bool has_no_row =
        algebra::is<algebra::Limit>(op) || algebra::is_external(op, External::batches_begin);
    const auto parts = algebra::parts_of(op);
    for (Expression* value : parts.expressions)
      bind_csv_functions(*value, has_no_row ? nullptr : load);
    for (Relation* inner : parts.relations) bind_csv_functions(*inner, load);
    if (algebra::is<algebra::Aggregate, algebra::Distinct>(op)) load = outer;
    if (algebra::is_external(op, External::csv_rows))
      load = algebra::as<algebra::ProcedureCall>(op);
  }
}

Status check_batch_placement(const algebra::Statement& statement) {
  const algebra::ProcedureCall* outermost = nullptr;
  const algebra::ProcedureCall* nested = nullptr;
  const auto note_nested = [&](const algebra::Operator& op) {
    const auto* const call = algebra::as<algebra::ProcedureCall>(op);
    if (call != outermost && algebra::is_external(op, External::batches_begin)) nested = call;
  };
  bool has_written = false;
  constexpr std::size_t kCallsMax = 64;
  std::size_t calls = 0;
  for (const algebra::Operator& op : statement.relation) {
    if (algebra::is_external(op, External::batches_begin)) {
      outermost = algebra::as<algebra::ProcedureCall>(op);
      if (++calls > kCallsMax)
        return limit_error(kCallsMax, "uses of IN TRANSACTIONS", outermost->span);
    }
    algebra::visit_all(op, {.on_operator = note_nested});
    if (nested != nullptr) {
      return unsupported("IN TRANSACTIONS inside a subquery or UNION",
                         "make it a clause of the statement itself", nested->span);
    }
    if (outermost == nullptr) {
      has_written = has_written || algebra::writes(op);
    } else if (has_written) {
      return unsupported("IN TRANSACTIONS after a write",
                         "move the write into the subquery or an earlier statement",
                         outermost->span);
    } else if (statement.mode == algebra::Statement::Mode::profile) {
      return unsupported("PROFILE with IN TRANSACTIONS", "use EXPLAIN", outermost->span);
    }
    if (algebra::is_external(op, External::batches_end)) outermost = nullptr;
  }
  return Unit{};
}

}  // namespace

void Lowerer::lower_load_csv(const Clause& clause, Scope& scope, Relation& out) {
  algebra::ProcedureCall call = algebra::external_call(External::csv_rows, clause.terms[0]->span);
  call.arguments = {lower_as(*clause.terms[0], kString, "LOAD CSV", scope).value,
                    algebra::literal(clause.terms[1]->value),
                    algebra::literal(clause.terms[2]->value)};
  require_new(clause.name, scope, clause.span);
  const Slot row = declare(clause.name, {clause.terms[1]->value.is_true() ? kMap : kList}, scope);
  parameter_slots_.insert(row);
  call.slots = {row, statement_.add_slot(), statement_.add_slot()};
  emit(out, std::move(call));
}

Typed Lowerer::lower_csv_function(const Term& term) {
  check_arity(term.name, term.operands.size(), 0, 0, term.span);
  has_import_ = true;
  // finish_imports() replaces this function, which has no body.
  auto placeholder = std::make_shared<const datum::Function>(datum::Function{term.name, {}, true});
  return {algebra::call(std::move(placeholder), {}), {term.name == "file" ? kString : kInteger}};
}

ResultColumns Lowerer::lower_batches(const Clause& clause, Scope& scope, Relation& out) {
  has_import_ = true;
  algebra::ProcedureCall begin = algebra::external_call(External::batches_begin, clause.span);
  const std::size_t subqueries = query_terms_;
  for (const Term* setting : clause.batching) {
    begin.arguments.push_back(lower_as(*setting, kInteger, "IN TRANSACTIONS", Scope()).value);
    if (query_terms_ == subqueries) continue;
    fail("NonConstantExpression", "this cannot read the graph; use a number or a parameter",
         setting->span);
  }
  emit(out, std::move(begin));
  ResultColumns columns = lower_subquery(clause, scope, out);
  algebra::ProcedureCall end = algebra::external_call(External::batches_end, clause.span);
  require_new(clause.status, scope, clause.span);
  end.slots = {declare(clause.status, {kMap}, scope)};
  if (!clause.status.empty()) columns.push_back({clause.status, {end.slots[0], {kMap}}});
  emit(out, std::move(end));
  return columns;
}

void Lowerer::finish_imports() {
  if (!has_import_ || error_) return;
  bind_csv_functions(statement_.relation, nullptr);
  check(check_batch_placement(statement_));
}

}  // namespace braid::cypher
