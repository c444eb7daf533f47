// SPDX-License-Identifier: Apache-2.0
// Queries that consist of other queries: UNION, NEXT, WHEN and braces.
#include <utility>

#include "query/lang/cypher/lowerer.h"

namespace braid::cypher {
namespace {

/// The slots of a branch in the order of `columns`, whose types are widened to include the
/// branch's. Nothing if the names differ.
std::optional<algebra::Slots> align_columns(const ResultColumns& branch, ResultColumns& columns) {
  if (branch.size() != columns.size()) return std::nullopt;
  Scope by_name;
  for (const ResultColumn& column : branch) by_name.variables[column.name] = column.variable;
  algebra::Slots slots;
  for (ResultColumn& column : columns) {
    const Variable* found = by_name.find(column.name);
    if (found == nullptr) return std::nullopt;
    slots.push_back(found->slot);
    StaticType either = null_type();
    either.include(column.variable.type);
    either.include(found->type);
    either.types = column.variable.type.types | found->type.types;
    column.variable.type = std::move(either);
  }
  return slots;
}

}  // namespace

void Lowerer::add_branch(Relation relation, const ResultColumns& returned, SourceSpan span,
                         ResultColumns& columns, algebra::Union& all) {
  if (all.branches.empty()) columns = returned;
  if (std::optional<algebra::Slots> slots = align_columns(returned, columns)) {
    all.branches.push_back({std::move(relation), *std::move(slots)});
    return;
  }
  fail("DifferentColumnsInUnion",
       "all parts of a UNION or WHEN must return the same column names; rename them with AS", span);
}

ResultColumns Lowerer::lower_query(const Query& query, const Scope* outer, Context context,
                                   Relation& out, const ResultColumns& input) {
  if (query.branches.size() == 1)
    return lower_branch(query.branches[0], outer, context, out, input);
  // Each branch gets all rows of the input together, so that it can aggregate or sort them.
  const Slot rows = input.empty() ? 0 : pack_rows(input, out);
  algebra::Union all;
  ResultColumns columns;
  for (const Clauses& clauses : query.branches) {
    count_expansion(input.size(), clauses.front().span);
    Relation relation;
    const ResultColumns passed =
        input.empty() ? input : unpack_rows(algebra::slot_value(rows), input, relation);
    const ResultColumns returned = lower_branch(clauses, outer, context, relation, passed);
    add_branch(std::move(relation), returned, clauses.back().span, columns, all);
    if (error_) return {};
  }
  for (ResultColumn& column : columns)
    column.variable.slot = all.slots.emplace_back(statement_.add_slot(column.name));
  algebra::Distinct distinct{all.slots};
  emit(out, std::move(all));
  if (query.is_distinct && !columns.empty()) emit(out, std::move(distinct));
  return columns;
}

ResultColumns Lowerer::lower_block(const Clause& clause, const Scope* outer, Context context,
                                   Relation& out, ResultColumns columns) {
  if (context == Context::importing_call && clause.parts.size() > 1) {
    fail("InvalidClauseComposition",
         "a subquery with NEXT must list its variables, as in CALL (x) { } or CALL () { }",
         clause.span);
  }
  for (const Query* part : std::span(clause.parts).first(clause.parts.size() - 1)) {
    columns = lower_query(*part, outer, Context::scoped_call, out, columns);
    if (error_) return {};
    // After a query without a result, the next one runs once.
    if (columns.empty())
      emit(out, algebra::Aggregate{.calls = {algebra::Aggregate::Call{statement_.add_slot()}}});
  }
  return lower_query(*clause.parts.back(), outer, context, out, columns);
}

ResultColumns Lowerer::lower_conditional(const Clause& clause, const Scope& scope, Context context,
                                         Relation& out) {
  const auto number = [](std::size_t index) {
    return algebra::literal(datum::Datum::natural(index));
  };
  // The branch is chosen first, because it may change what the later conditions read.
  Expression choice{.kind = Expression::Kind::choice};
  for (std::size_t index = 0; index < clause.terms.size(); ++index) {
    choice.operands.push_back(lower_condition(*clause.terms[index], scope));
    choice.operands.push_back(number(index));
  }
  choice.operands.push_back(number(clause.terms.size()));
  const Slot chosen = statement_.add_slot();
  emit(out, algebra::Project{{algebra::Binding{chosen, std::move(choice)}}});

  algebra::Union all;
  ResultColumns columns;
  for (std::size_t index = 0; index < clause.parts.size(); ++index) {
    const Query& part = *clause.parts[index];
    Relation body;
    const ResultColumns returned = lower_query(part, &scope, context, body);
    Relation guarded;
    emit(guarded, algebra::Filter{{algebra::compare(datum::Comparison::equal,
                                                    algebra::slot_value(chosen), number(index))}});
    if (!body.empty()) emit_apply(false, std::move(body), guarded);
    add_branch(std::move(guarded), returned, part.branches[0].back().span, columns, all);
    if (error_) return {};
  }
  for (ResultColumn& column : columns)
    column.variable.slot = all.slots.emplace_back(statement_.add_slot(column.name));
  emit(out, std::move(all));
  return columns;
}

Slot Lowerer::pack_rows(const ResultColumns& columns, Relation& out) {
  Expression row{.kind = Expression::Kind::list};
  for (const ResultColumn& column : columns) row.operands.push_back(read(column.variable).value);
  const Slot rows = statement_.add_slot();
  algebra::Aggregate all;
  all.calls.push_back({rows, functions::find("collect")->aggregate, {std::move(row)}});
  emit(out, std::move(all));
  return rows;
}

ResultColumns Lowerer::unpack_rows(Expression rows, ResultColumns columns, Relation& out) {
  const Slot row = statement_.add_slot();
  emit(out, algebra::Unwind{{row, std::move(rows)}});
  algebra::Project values;
  for (ResultColumn& column : columns) {
    column.variable.slot = statement_.add_slot(column.name);
    values.bindings.push_back(
        {column.variable.slot, element_at(algebra::slot_value(row), values.bindings.size())});
  }
  emit(out, std::move(values));
  return columns;
}

}  // namespace braid::cypher
