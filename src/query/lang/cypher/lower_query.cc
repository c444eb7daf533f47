// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <utility>

#include "query/lang/cypher/lowerer.h"

namespace braid::cypher {

ResultColumns Lowerer::lower_branch(const Clauses& clauses, const Scope* outer, Context context,
                                    Relation& out, const ResultColumns& input) {
  const Clause& last = clauses.back();
  if (last.kind == Clause::Kind::block) return lower_block(last, outer, context, out, input);
  Scope scope{context == Context::importing_call ? nullptr : outer};
  for (const ResultColumn& column : input) scope.variables[column.name] = column.variable;
  if (last.kind == Clause::Kind::conditional) {
    if (input.empty()) return lower_conditional(last, scope, context, out);
    Relation for_each_row;
    ResultColumns returned = lower_conditional(last, scope, context, for_each_row);
    emit_apply(false, std::move(for_each_row), out);
    return returned;
  }
  if (context == Context::statement && clauses.size() == 1 &&
      last.kind == Clause::Kind::procedure) {
    return lower_procedure(last, true, scope, out);
  }
  ResultColumns columns;
  for (const Clause& clause : clauses) {
    if (context == Context::importing_call && &clause == &clauses.front() &&
        clause.kind == Clause::Kind::with) {
      import_variables(clause, *outer, scope, out);
    } else {
      columns = lower_clause(clause, scope, out);
    }
  }
  if (last.kind == Clause::Kind::returning) {
    if (columns.empty() && context != Context::expression) {
      fail("NoVariablesInScope", "RETURN * has no variables to return", last.span);
    }
    if (context == Context::importing_call || context == Context::scoped_call) {
      require_aliases(last);
    }
    return columns;
  }
  if (last.kind == Clause::Kind::show) return columns;
  if (last.kind == Clause::Kind::finish) {
    if (context == Context::expression)
      fail("InvalidClauseComposition",
           "EXISTS, COUNT and COLLECT cannot end with FINISH; remove it", last.span);
    return {};
  }
  const bool is_call = last.kind == Clause::Kind::procedure || last.kind == Clause::Kind::subquery;
  if (context != Context::expression && !last.writes() && !(is_call && columns.empty())) {
    fail("InvalidClauseComposition",
         "a query cannot end with this clause; add RETURN or a clause that writes", last.span);
  }
  return {};
}

void Lowerer::import_variables(const Clause& with, const Scope& outer, Scope& scope,
                               Relation& out) {
  if (with.has_star) {
    for (const std::string_view name : outer.visible_names()) {
      if (const Variable* variable = outer.find(name))
        scope.variables[std::string(name)] = *variable;
    }
    count_expansion(scope.variables.size(), with.span);
  }
  scope.parent = &outer;
  lower_projection(with, scope, out);
  scope.parent = nullptr;
}

ResultColumns Lowerer::lower_clause(const Clause& clause, Scope& scope, Relation& out) {
  const bool is_registered = clause.kind == Clause::Kind::procedure &&
                             std::ranges::count(procedures_, clause.name, &Procedure::name) > 0;
  if (is_read_only_ && clause.writes() && !is_registered) {
    fail("InvalidClauseComposition",
         "EXISTS, COUNT and COLLECT subqueries cannot write; use CALL { }", clause.span);
  }
  if (error_) return {};
  switch (clause.kind) {
    case Clause::Kind::match: {
      Relation inner;
      if (clause.search != nullptr)
        lower_search_subclause(clause, scope, clause.is_optional ? inner : out);
      lower_match(clause, scope, clause.is_optional ? inner : out);
      if (clause.is_optional) emit_apply(true, std::move(inner), out);
      break;
    }
    case Clause::Kind::unwind:
      require_new(clause.name, scope, clause.span);
      lower_unwind(clause, scope, out);
      break;
    case Clause::Kind::with:
    case Clause::Kind::returning: return lower_projection(clause, scope, out);
    case Clause::Kind::procedure: return lower_procedure(clause, false, scope, out);
    case Clause::Kind::subquery:
      return clause.batching.empty() ? lower_subquery(clause, scope, out)
                                     : lower_batches(clause, scope, out);
    case Clause::Kind::load_csv: lower_load_csv(clause, scope, out); break;
    case Clause::Kind::let: lower_let(clause, scope, out); break;
    case Clause::Kind::show: return lower_show(clause, scope, out);
    case Clause::Kind::finish:
    case Clause::Kind::block:
    case Clause::Kind::conditional: break;  // lower_branch() handles these
    case Clause::Kind::create: lower_create(clause, scope, out); break;
    case Clause::Kind::merge: lower_merge(clause, scope, out); break;
    case Clause::Kind::update: lower_assignments(clause.assignments, scope, out); break;
    case Clause::Kind::deletion: lower_delete(clause, scope, out); break;
    case Clause::Kind::for_each: lower_for_each(clause, scope, out); break;
  }
  return {};
}

void Lowerer::lower_let(const Clause& clause, Scope& scope, Relation& out) {
  for (const Item& item : clause.items) {
    require_new(item.name, scope, item.term->span);
    if (item.term->has_aggregate)
      fail("InvalidAggregation", "LET cannot aggregate; use WITH", item.term->span);
  }
  lower_projection(clause, scope, out);
}

void Lowerer::lower_unwind(const Clause& clause, Scope& scope, Relation& out) {
  Typed list = lower(*clause.terms[0], scope);
  const Slot slot = declare(clause.name, list.type.element(), scope);
  emit(out, algebra::Unwind{{slot, std::move(list.value)}});
}

ResultColumns Lowerer::lower_subquery(const Clause& clause, Scope& scope, Relation& out) {
  Scope imported{clause.has_star || !clause.has_parentheses ? &scope : nullptr};
  for (const Term* variable : clause.terms) {
    const Typed found = lower(*variable, scope);
    imported.variables[variable->name] = {found.value.slot, found.type};
  }
  const Slot first = next_slot();
  Relation inner;
  ResultColumns columns =
      lower_query(*clause.body, &imported,
                  clause.has_parentheses ? Context::scoped_call : Context::importing_call, inner);
  if (columns.empty()) {
    emit(out, algebra::Apply{algebra::Apply::Kind::effect, std::move(inner)});
    return {};
  }
  algebra::Project copies;
  for (ResultColumn& column : columns) {
    Slot& slot = column.variable.slot;
    const Variable* existing = scope.find(column.name);
    if (existing != nullptr && existing->slot == slot) continue;
    require_new(column.name, scope, column.term != nullptr ? column.term->span : clause.span);
    // OPTIONAL sets only the slots of the subquery to null.
    if (clause.is_optional && slot < first) {
      copies.bindings.push_back({statement_.add_slot(column.name), algebra::slot_value(slot)});
      slot = copies.bindings.back().slot;
    }
    scope.variables[column.name] = column.variable;
  }
  if (!copies.bindings.empty()) emit(inner, std::move(copies));
  emit_apply(clause.is_optional, std::move(inner), out);
  return columns;
}

void Lowerer::lower_where(const Term* where, const Scope& scope, Relation& out) {
  if (where == nullptr) return;
  algebra::Filter filter;
  for (const Term* conjunct : flatten(where, Term::Kind::all_of)) {
    filter.conditions.push_back(lower_condition(*conjunct, scope));
  }
  emit(out, std::move(filter));
}

Typed Lowerer::lower_query_term(const Term& term, const Scope& scope) {
  using Kind = Expression::Kind;
  ++query_terms_;
  Relation relation;
  if (term.kind == Term::Kind::exists || term.kind == Term::Kind::count ||
      term.kind == Term::Kind::collect) {
    const bool was_read_only = std::exchange(is_read_only_, true);
    const ResultColumns columns = lower_query(*term.query, &scope, Context::expression, relation);
    is_read_only_ = was_read_only;
    if (term.kind == Term::Kind::exists)
      return {nested_relation(Kind::exists, std::move(relation)), {kBoolean}};
    if (term.kind == Term::Kind::count)
      return {nested_relation(Kind::count, std::move(relation)), {kInteger}};
    if (columns.size() != 1) {
      return fail("InvalidClauseComposition", "COLLECT { } must RETURN exactly one column",
                  term.span);
    }
    const Variable& column = columns[0].variable;
    return {nested_relation(Kind::collect, std::move(relation), column.slot), column.type.list()};
  }
  const Clause& match = term.query->branches[0][0];
  Scope inner{&scope};
  const std::vector<PathSlots> paths = lower_match(match, inner, relation);
  if (term.kind == Term::Kind::pattern) {
    if (inner.variables.empty())
      return {nested_relation(Kind::exists, std::move(relation)), {kBoolean}};
    return fail("UndefinedVariable",
                "a pattern in a condition cannot define the variable " +
                    cited(inner.variables.begin()->first) + "; omit it, or use EXISTS { }",
                term.span);
  }
  const bool is_path = term.kind == Term::Kind::shortest_path;
  Typed item = is_path ? Typed{path_value(paths[0]), {kPath}} : lower(*term.operands[0], inner);
  const Slot slot = statement_.add_slot();
  algebra::Project value;
  value.bindings.push_back({slot, std::move(item.value)});
  emit(relation, std::move(value));
  if (is_path && match.paths[0].edges[0].traversal == algebra::Traversal::shortest) {
    return {nested_relation(Kind::scalar, std::move(relation), slot), item.type};
  }
  return {nested_relation(Kind::collect, std::move(relation), slot), item.type.list()};
}

}  // namespace braid::cypher
