// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <utility>

#include "query/lang/cypher/lowerer.h"

namespace braid::cypher {
namespace {

bool is_property_chain(const Term& term) {
  return term.kind == Term::Kind::variable ||
         (term.kind == Term::Kind::property && is_property_chain(*term.operands[0]));
}

bool depends_on_row(const Term& term) {
  return term.kind == Term::Kind::variable || term.query != nullptr ||
         std::ranges::any_of(term.operands,
                             [](const Term* operand) { return depends_on_row(*operand); });
}

bool is_aggregated(const ResultColumn& column) {
  return column.term != nullptr && column.term->has_aggregate;
}

/// Lets later expressions refer to a column by the expression that computed it.
void remember(const ResultColumn& column, Scope& scope) {
  if (column.term == nullptr) {
    scope.variables[column.name] = column.variable;
  } else if (column.term->kind == Term::Kind::variable) {
    scope.variables[column.term->name] = column.variable;
  } else if (depends_on_row(*column.term)) {
    scope.computed.insert({column.term->hash, {column.term, column.variable}});
  }
}

/// After `WITH DISTINCT x + 1 AS x`, the text `x + 1` no longer means that column.
void forget_redefined(const ResultColumns& columns, const Scope& input, Scope& reduced) {
  Scope redefined;
  for (const ResultColumn& column : columns) {
    const bool is_passed = column.term == nullptr || (column.term->kind == Term::Kind::variable &&
                                                      column.term->name == column.name);
    if (!is_passed && input.find(column.name) != nullptr) redefined.variables[column.name] = {};
  }
  std::erase_if(reduced.computed, [&](const auto& entry) {
    return entry.second.term->kind != Term::Kind::aggregate &&
           mentions(*entry.second.term, redefined);
  });
}

/// In `n.name AS n, n.age AS age`, the new `n` is no node, so `n.age` still means that column.
ResultColumns properties_of_replaced(const ResultColumns& columns, const Scope& input) {
  const auto owner_of = [&input](const ResultColumn& column) -> std::string_view {
    if (column.term == nullptr || column.term->kind != Term::Kind::property) return {};
    const Term& owner = *column.term->operands[0];
    const Variable* found = owner.kind == Term::Kind::variable ? input.find(owner.name) : nullptr;
    if (found == nullptr || (found->type.types & ~(kNode | kEdge)) != 0) return {};
    return owner.name;
  };
  NameSet replaced;
  for (const ResultColumn& column : columns) {
    if (!column.name.empty() && owner_of(column) == column.name) replaced.insert(column.name);
  }
  ResultColumns out;
  for (const ResultColumn& column : columns) {
    if (replaced.contains(owner_of(column))) out.push_back(column);
  }
  return out;
}

}  // namespace

ResultColumns Lowerer::lower_projection(const Clause& clause, Scope& scope, Relation& out) {
  const bool aggregates =
      clause.has_group_by ||
      std::ranges::any_of(clause.items, [](const Item& item) { return item.term->has_aggregate; });
  const bool reduces = aggregates || clause.is_distinct;
  ResultColumns columns = list_columns(
      clause, scope, clause.has_star && (reduces || clause.kind == Clause::Kind::returning));
  Scope reduced{scope.parent};
  if (clause.has_group_by) {
    lower_group_by(clause, columns, scope, reduced, out);
  } else if (aggregates) {
    lower_aggregation(columns, scope, reduced, out);
  } else {
    algebra::Project values;
    for (ResultColumn& column : columns) project(column, scope, values);
    if (!values.bindings.empty()) emit(out, std::move(values));
  }
  if (clause.is_distinct) {
    algebra::Distinct distinct;
    for (const ResultColumn& column : columns) {
      distinct.slots.push_back(column.variable.slot);
      if (!aggregates) remember(column, reduced);
    }
    emit(out, std::move(distinct));
  }
  const ResultColumns still_meant = properties_of_replaced(columns, scope);
  if (reduces) {
    forget_redefined(columns, scope, reduced);
    scope = std::move(reduced);
  }

  // ORDER BY and WHERE see the columns, and what is left of the input.
  for (const ResultColumn& column : columns) scope.variables[column.name] = column.variable;
  for (const ResultColumn& column : still_meant) remember(column, scope);
  lower_order(clause, columns, scope, out);
  if (clause.skip != nullptr || clause.limit != nullptr) {
    emit(out, algebra::Limit{lower_row_count(clause.skip, "SKIP", scope),
                             lower_row_count(clause.limit, "LIMIT", scope)});
  }
  lower_where(clause.where, scope, out);
  if (clause.kind == Clause::Kind::with) require_aliases(clause);

  scope.computed.clear();
  if (!clause.has_star) {
    scope.variables.clear();
    for (const ResultColumn& column : columns) scope.variables[column.name] = column.variable;
  }
  return columns;
}

ResultColumns Lowerer::list_columns(const Clause& clause, const Scope& scope, bool expands_star) {
  // The openCypher TCK requires an error for this one form.
  if (clause.items.size() == 1 && !clause.items[0].has_alias &&
      is_pattern_size(*clause.items[0].term)) {
    check(syntax_error("UnexpectedSyntax", "size() of a pattern needs a name as the only column",
                       clause.items[0].term->span)
              .with("remedy", "add AS and a name, or write COUNT { pattern }"));
  }
  NameSet names;
  for (const Item& item : clause.items) {
    if (names.insert(item.name).second) continue;
    fail("ColumnNameConflict", "two columns are named " + cited(item.name) + "; rename one with AS",
         item.term->span);
  }
  ResultColumns columns;
  if (expands_star) {
    count_expansion(scope.variables.size(), clause.span);
    for (const auto& [name, variable] : scope.variables) {
      if (!names.contains(name)) columns.push_back({name, variable});
    }
  }
  for (const Item& item : clause.items) columns.push_back({item.name, {}, item.term});

  return columns;
}

void Lowerer::project(ResultColumn& column, const Scope& scope, algebra::Project& out) {
  if (column.term == nullptr) return;
  Typed item = lower(*column.term, scope);
  column.variable = {item.value.slot, item.type};
  if (item.value.kind != Expression::Kind::slot) {
    column.variable.slot = statement_.add_slot();
    if (item.type.inferred.source != nullptr) parameter_slots_.insert(column.variable.slot);
    out.bindings.push_back({column.variable.slot, std::move(item.value)});
  }
  std::string& slot_name = statement_.slot_names[column.variable.slot];
  if (slot_name.empty()) slot_name = column.name;
}

void Lowerer::lower_aggregation(ResultColumns& columns, const Scope& input, Scope& grouped,
                                Relation& out) {
  algebra::Aggregate aggregate;
  const auto add_key = [&](ResultColumn& column) {
    Typed key = column.term != nullptr ? lower(*column.term, input) : read(column.variable);
    column.variable = {statement_.add_slot(column.name), key.type};
    aggregate.keys.push_back({column.variable.slot, std::move(key.value)});
    remember(column, grouped);
  };
  for (ResultColumn& column : columns) {
    if (!is_aggregated(column)) add_key(column);
  }
  for (const ResultColumn& column : columns) {
    if (!is_aggregated(column)) continue;
    add_aggregates(*column.term, input, grouped, aggregate);
    if (column.term->kind != Term::Kind::map_projection) continue;
    // `n {.name, friends: collect(m)}` groups by n.
    ResultColumn owner{column.term->operands[0]->name, {}, column.term->operands[0]};
    if (!grouped.variables.contains(owner.name)) add_key(owner);
  }
  emit(out, std::move(aggregate));

  algebra::Project values;
  grouped.ungrouped = &input;
  grouped.is_beside_aggregate = true;
  for (ResultColumn& column : columns) {
    if (is_aggregated(column)) project(column, grouped, values);
  }
  grouped.ungrouped = nullptr;
  grouped.is_beside_aggregate = false;
  if (!values.bindings.empty()) emit(out, std::move(values));
}

void Lowerer::lower_group_by(const Clause& clause, ResultColumns& columns, const Scope& input,
                             Scope& grouped, Relation& out) {
  std::map<std::string_view, const Term*> aliased;
  for (const Item& item : clause.items) {
    if (!item.term->has_aggregate) aliased[item.name] = item.term;
  }
  algebra::Aggregate aggregate;
  for (const Term* term : clause.terms) {
    if (term->kind == Term::Kind::variable && aliased.contains(term->name))
      term = aliased[term->name];
    if (grouped.find_computed(*term) != nullptr) continue;
    Typed value = lower(*term, input);
    const Variable key{statement_.add_slot(), value.type};
    aggregate.keys.push_back({key.slot, std::move(value.value)});
    if (term->kind == Term::Kind::variable) {
      grouped.variables[term->name] = key;
    } else {
      grouped.computed.insert({term->hash, {term, key}});
    }
  }
  for (const ResultColumn& column : columns) {
    if (is_aggregated(column)) add_aggregates(*column.term, input, grouped, aggregate);
  }
  for (const SortItem& key : clause.order) add_aggregates(*key.term, input, grouped, aggregate);
  if (aggregate.keys.empty() && aggregate.calls.empty())
    aggregate.calls.push_back({statement_.add_slot()});
  emit(out, std::move(aggregate));

  algebra::Project values;
  grouped.ungrouped = &input;
  for (ResultColumn& column : columns) {
    if (column.term != nullptr) {
      project(column, grouped, values);
    } else if (const Variable* key = find_variable(column.name, grouped, clause.span)) {
      column.variable = *key;
    }
  }
  grouped.ungrouped = nullptr;
  if (!values.bindings.empty()) emit(out, std::move(values));
}

void Lowerer::add_aggregates(const Term& term, const Scope& input, Scope& grouped,
                             algebra::Aggregate& out) {
  if (term.kind != Term::Kind::aggregate) {
    for (std::size_t index = 0; index < outer_operand_count(term); ++index) {
      add_aggregates(*term.operands[index], input, grouped, out);
    }
    return;
  }
  if (grouped.find_computed(term) != nullptr) return;
  const functions::Definition count{nullptr, nullptr, {kAnyType}, 0, kInteger};
  const functions::Definition* const definition =
      term.name == "count" ? &count : functions::find(term.name);
  algebra::Aggregate::Call call{statement_.add_slot(), nullptr, {}, term.is_distinct, term.span};
  if (definition != nullptr) call.function = definition->aggregate;
  const bool was_in_aggregate = std::exchange(is_in_aggregate_, true);
  const StaticType type = definition == nullptr
                              ? lower_procedure_aggregate(term, input, call)
                              : lower_arguments(term, *definition, input, call.arguments);
  is_in_aggregate_ = was_in_aggregate;
  grouped.computed.insert({term.hash, {&term, {call.slot, type}}});
  out.calls.push_back(std::move(call));
}

void Lowerer::lower_order(const Clause& clause, const ResultColumns& columns, Scope& scope,
                          Relation& out) {
  if (clause.order.empty()) return;
  // A key that repeats the expression of a column means that column, even if an alias has taken
  // the name of one of its variables.
  Scope returned;
  for (const ResultColumn& column : columns) remember(column, returned);
  algebra::Sort sort;
  for (const SortItem& key : clause.order) {
    scope.is_beside_aggregate = key.term->has_aggregate;
    const Variable* const column = returned.find_computed(*key.term);
    sort.keys.push_back({column != nullptr ? read(*column).value : lower(*key.term, scope).value,
                         key.descending, key.descending});
  }
  scope.is_beside_aggregate = false;
  emit(out, std::move(sort));
}

std::optional<Expression> Lowerer::lower_row_count(const Term* term, std::string_view keyword,
                                                   const Scope& scope) {
  if (term == nullptr) return std::nullopt;
  const Slot first = next_slot();
  const std::size_t first_read = reads_.size();
  const std::size_t query_terms = query_terms_;
  Typed count = lower(*term, scope);
  if (query_terms != query_terms_ || std::ranges::any_of(std::span(reads_).subspan(first_read),
                                                         [&](Slot slot) { return slot < first; })) {
    fail("NonConstantExpression",
         std::string(keyword) +
             " cannot depend on variables or on the graph; use a number or a parameter",
         term->span);
  }
  require(count.type, kInteger, keyword, term->span);
  if (term->value.is(datum::Type::integer) && term->value.bits() < 0) {
    fail("NegativeIntegerArgument", std::string(keyword) + " must not be negative", term->span);
  }
  return std::move(count.value);
}

void Lowerer::require_aliases(const Clause& clause) {
  for (const Item& item : clause.items) {
    if (item.has_alias || item.term->kind == Term::Kind::variable ||
        item.term->kind == Term::Kind::map_projection)
      continue;
    fail("NoExpressionAlias", cited(item.name) + " needs a name here; add AS and a name",
         item.term->span);
  }
}

const Variable* Lowerer::find_computed(const Term& term, const Scope& scope) {
  const Scope* owner = &scope;
  while (owner != nullptr && owner->find_computed(term) == nullptr) owner = owner->parent;
  if (owner == nullptr) return nullptr;
  for (const Scope* inner = &scope; inner != owner; inner = inner->parent) {
    if (term.kind == Term::Kind::aggregate || mentions(term, *inner)) return nullptr;
  }
  if (owner->is_beside_aggregate && term.kind != Term::Kind::aggregate &&
      !is_property_chain(term)) {
    // The expression is still valid if it can be computed again from simple grouping keys.
    if (owner->ungrouped != nullptr || mentions(term, *owner)) return nullptr;
    fail("AmbiguousAggregationExpression",
         "next to an aggregate, refer to this grouping key by its alias", term.span);
  }
  return owner->find_computed(term);
}

Typed Lowerer::reject_aggregate(const Term& term, const Scope& scope) {
  if (is_in_aggregate_) {
    return fail("NestedAggregation",
                "an aggregate cannot contain another; compute the inner one in an earlier WITH",
                term.span);
  }
  for (const Term* operand : term.operands) lower(*operand, scope);
  return fail(
      "InvalidAggregation",
      "an aggregate is not allowed here; make it a column of WITH or RETURN and use its name",
      term.span);
}

}  // namespace braid::cypher
