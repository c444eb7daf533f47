// SPDX-License-Identifier: Apache-2.0
// SPARQL defines joins bottom-up. A nested group runs with the bindings of the steps before it only
// where that gives the same solutions; otherwise it runs alone and is hash-joined.
#include "query/lang/sparql/plan.h"

#include <algorithm>
#include <cmath>
#include <utility>

#include "query/lang/sparql/functions.h"

namespace braid::sparql {
namespace {

/// What is known about the solutions that reach a step.
struct Scope {
  Variables certain;
  Variables possible;
  /// Parameters, and the variables that EXISTS substitutes.
  Variables fixed;
  Node graph;

  void add(const Pattern& pattern) {
    add_all(certain, pattern.certain);
    add_all(possible, pattern.possible);
  }
};

struct PendingFilter {
  const Expression* expression;
  Variables variables;
  bool is_volatile;
};

Variables common(const Variables& left, const Variables& right) {
  Variables both;
  for (const Variable one : left) {
    if (right.contains(one)) both.insert(one);
  }
  return both;
}

std::vector<Variable> listed(const Variables& set) { return {set.begin(), set.end()}; }

bool is_volatile(const Expression& expression) {
  return (expression.function != nullptr && expression.function->is_volatile) ||
         std::ranges::any_of(expression.arguments, is_volatile);
}

void split_filters(const std::vector<Expression>& filters, std::vector<PendingFilter>& out) {
  for (const Expression& filter : filters) {
    if (filter.kind == Expression::Kind::kAnd) {
      split_filters(filter.arguments, out);
    } else {
      out.push_back({&filter, variables_of(filter), is_volatile(filter)});
    }
  }
}

bool is_triple(const Pattern& pattern) { return pattern.kind == Pattern::Kind::kTriple; }
bool is_reorderable(const Pattern& pattern) {
  return is_triple(pattern) || pattern.kind == Pattern::Kind::kPath ||
         pattern.kind == Pattern::Kind::kValues;
}

/// Whether a binding from outside could change what OPTIONAL, MINUS, BIND or FILTER sees.
bool needs_isolation(const Pattern& group, const Scope& scope, bool has_own_filters) {
  using enum Pattern::Kind;
  Variables certain;
  const auto leaks = [&](const Variables& used) {
    return std::ranges::any_of(used, [&](Variable one) {
      return scope.possible.contains(one) && !certain.contains(one) && !scope.fixed.contains(one);
    });
  };
  for (const Pattern& child : group.children) {
    if ((child.kind == kOptional || child.kind == kMinus || child.kind == kBind) &&
        leaks(child.mentioned))
      return true;
    add_all(certain, child.certain);
  }
  return has_own_filters && std::ranges::any_of(group.expressions, [&](const Expression& filter) {
           return leaks(variables_of(filter));
         });
}

class Planner {
 public:
  Planner(Runtime& runtime, bool filters_last) : runtime_(runtime), filters_last_(filters_last) {
    for (Variable i = 0; i < runtime.initial_row().size(); ++i) {
      if (runtime.initial_row()[i] != 0) parameters_.insert(i);
    }
  }

  Plan plan() && {
    plan_.root =
        plan_query(runtime_.operation().query, {parameters_, parameters_, parameters_, {}});
    return std::move(plan_);
  }

 private:
  Pipeline plan_query(const Query& query, Scope scope) {
    Pipeline out;
    const auto wrap = [&](Step::Kind kind) {
      Step step{.kind = kind, .query = &query};
      step.inputs.push_back(std::exchange(out, {}));
      out.push_back(std::move(step));
    };
    const Scope outer = scope;
    add_group(query.where, scope, out);
    scope.add(query.where);
    if (query.is_grouped()) {
      wrap(Step::Kind::kGroup);
      for (const Assignment& key : query.keys) plan_exists(key.expression, scope);
      for (const Aggregate& aggregate : query.aggregates) {
        if (aggregate.argument) plan_exists(*aggregate.argument, scope);
      }
      scope = outer;
      for (const Assignment& key : query.keys) scope.possible.insert(key.target);
    }
    for (const Expression& filter : query.having) add_filter(filter, scope, out);
    if (query.values) {
      add_element(*query.values, scope, out);
      scope.add(*query.values);
    }
    for (const Assignment& assignment : query.assignments) {
      add_bind(assignment.expression, assignment.target, scope, out);
      scope.possible.insert(assignment.target);
    }
    for (const OrderKey& key : query.order) plan_exists(key.expression, scope);
    if (!query.order.empty()) wrap(Step::Kind::kSort);
    if (query.is_distinct) wrap(Step::Kind::kDistinct);
    if (query.offset != 0 || query.limit != UINT64_MAX) wrap(Step::Kind::kSlice);
    return out;
  }

  void plan_exists(const Expression& expression, const Scope& scope) {
    for (const Expression& argument : expression.arguments) plan_exists(argument, scope);
    if (const Pattern* pattern = expression.pattern.get(); pattern != nullptr && runtime_.ok())
      add_group(*pattern, {scope.certain, scope.possible, scope.possible, scope.graph},
                plan_.exists[pattern]);
  }

  void add_filter(const Expression& filter, const Scope& scope, Pipeline& out) {
    plan_exists(filter, scope);
    if (out.empty() || out.back().kind != Step::Kind::kFilter) out.push_back({Step::Kind::kFilter});
    out.back().expressions.push_back(&filter);
  }

  void add_bind(const Expression& expression, Variable target, const Scope& scope, Pipeline& out) {
    plan_exists(expression, scope);
    Step step{.kind = Step::Kind::kBind, .nodes = {Node::variable(target)}};
    step.expressions.push_back(&expression);
    step.follows_bind = !out.empty() && out.back().kind == Step::Kind::kBind;
    out.push_back(std::move(step));
  }

  /// Appends a hash join with one empty input, and returns the scope of that input.
  Scope add_hash_join(const Pattern& pattern, const Scope& scope, Pipeline& out) {
    Variables fixed = pattern.kind == Pattern::Kind::kValues
                          ? Variables()
                          : common(pattern.mentioned, scope.fixed);
    add_all(fixed, parameters_);
    Step step{Step::Kind::kHashJoin};
    step.columns = listed(pattern.possible);
    step.keys = listed(common(
        pattern.kind == Pattern::Kind::kService ? pattern.children[0].certain : pattern.certain,
        scope.certain));
    step.fixed = listed(fixed);
    if (scope.graph.is_variable()) step.fixed.push_back(scope.graph.index);
    step.inputs.emplace_back();
    out.push_back(std::move(step));
    return {common(fixed, scope.certain), fixed, fixed, scope.graph};
  }

  /// The filters of an OPTIONAL group are not its own: they also see the left side.
  void add_group(const Pattern& group, Scope scope, Pipeline& out, bool has_own_filters = true) {
    if (!runtime_.step(scope.possible.size() + 1)) return;
    std::vector<PendingFilter> filters;
    split_filters(group.expressions, filters);
    if (!needs_isolation(group, scope, has_own_filters)) {
      add_children(group, std::move(filters), std::move(scope), out);
      return;
    }
    Scope inner = add_hash_join(group, scope, out);
    std::vector<PendingFilter> inside;
    if (has_own_filters) inside.swap(filters);
    add_children(group, std::move(inside), std::move(inner), out.back().inputs[0]);
    scope.add(group);
    for (const PendingFilter& filter : filters) add_filter(*filter.expression, scope, out);
  }

  void add_children(const Pattern& group, std::vector<PendingFilter> filters, Scope scope,
                    Pipeline& out) {
    std::vector<const Pattern*> rest;
    std::map<Variable, std::size_t> binders_left;
    for (const Pattern& child : group.children) {
      rest.push_back(&child);
      for (const Variable one : child.possible) ++binders_left[one];
    }
    const auto is_final = [&](Variable one) {
      return scope.certain.contains(one) || binders_left[one] == 0;
    };
    while (runtime_.step(rest.size() + filters.size())) {
      std::erase_if(filters, [&](const PendingFilter& filter) {
        const bool is_ready = rest.empty() || (!filter.is_volatile && !filters_last_ &&
                                               std::ranges::all_of(filter.variables, is_final));
        if (is_ready) add_filter(*filter.expression, scope, out);
        return is_ready;
      });
      if (rest.empty()) break;
      const Pattern* next = choose(rest, filters, scope);
      std::erase(rest, next);
      add_element(*next, scope, out);
      scope.add(*next);
      for (const Variable one : next->possible) --binders_left[one];
    }
  }

  double cost_of(const Pattern& pattern, const std::vector<PendingFilter>& filters,
                 const Scope& scope) {
    constexpr double kCrossProductPenalty = 1e15;
    constexpr double kFilterSelectivity = 0.25;
    const bool is_connected = std::ranges::any_of(pattern.possible, [&](Variable one) {
      return scope.possible.contains(one) && !parameters_.contains(one);
    });
    double rows = is_connected ? 0.5 : static_cast<double>(pattern.rows.size());
    if (pattern.kind != Pattern::Kind::kValues)
      rows = estimate_matches(runtime_, pattern, scope.possible);
    if (!is_connected && rows > 1) rows *= kCrossProductPenalty;
    const auto is_bound = [&](Variable one) {
      return pattern.certain.contains(one) || scope.certain.contains(one);
    };
    const auto applies = [&](const PendingFilter& filter) {
      return std::ranges::all_of(filter.variables, is_bound);
    };
    return std::ranges::any_of(filters, applies) ? rows * kFilterSelectivity : rows;
  }

  const Pattern* cheapest(const std::vector<const Pattern*>& rest,
                          const std::vector<PendingFilter>& filters, const Scope& scope) {
    const Pattern* best = rest[0];
    double lowest = HUGE_VAL;
    for (const Pattern* candidate : rest) {
      if (!is_reorderable(*candidate) || !runtime_.step(filters.size())) break;
      const double cost = cost_of(*candidate, filters, scope);
      if (cost < lowest) best = candidate;
      lowest = std::min(lowest, cost);
    }
    return best;
  }

  /// If the best pattern would build the index anyway, builds it now and uses its counts.
  const Pattern* choose(const std::vector<const Pattern*>& rest,
                        const std::vector<PendingFilter>& filters, const Scope& scope) {
    const Pattern* best = cheapest(rest, filters, scope);
    rdf::StoredQuads& stored = runtime_.context().store.stored();
    if (stored.has_index() || !is_triple(*best) ||
        estimate_matches(runtime_, *best, scope.possible) < kScanEstimate)
      return best;
    rdf::IdQuad key{};
    for (std::size_t i = 0; i < 3; ++i)
      key[i] = runtime_.id_of(best->nodes[i], runtime_.initial_row());
    runtime_.check(stored.prepare(key));
    return cheapest(rest, filters, scope);
  }

  void add_graph(const Pattern& pattern, Scope scope, Pipeline& out) {
    const Pattern& group = pattern.children[0];
    if (!group.children.empty() && group.expressions.empty() &&
        std::ranges::all_of(group.children, is_triple)) {
      scope.graph = pattern.nodes[0];
      add_group(group, std::move(scope), out);
      return;
    }
    scope.graph = pattern.nodes[1];
    if (pattern.nodes[0].is_variable()) {
      scope.certain.insert(pattern.nodes[0].index);
      scope.possible.insert(pattern.nodes[0].index);
    }
    out.push_back({.kind = Step::Kind::kGraph, .nodes = pattern.nodes});
    add_group(group, std::move(scope), out);
  }

  void add_table(const Pattern& pattern, const Scope& scope, Pipeline& out) {
    using enum Pattern::Kind;
    Scope inner = add_hash_join(pattern.kind == kMinus ? pattern.children[0] : pattern, scope, out);
    Step& join = out.back();
    if (pattern.kind == kMinus) {
      join.kind = Step::Kind::kMinus;
      join.columns = listed(common(pattern.children[0].possible, scope.possible));
      add_group(pattern.children[0], std::move(inner), join.inputs[0]);
    } else if (pattern.kind == kSelect) {
      join.inputs[0] = plan_query(*pattern.query, std::move(inner));
    } else if (pattern.kind == kValues) {
      join.inputs[0].push_back({Step::Kind::kValues, &pattern});
    } else {
      join.inputs[0].push_back({Step::Kind::kService, &pattern, nullptr, pattern.nodes});
      if (pattern.nodes[0].is_variable()) join.fixed.push_back(pattern.nodes[0].index);
      if (pattern.is_silent) join.keys.clear();
    }
  }

  void add_element(const Pattern& pattern, const Scope& scope, Pipeline& out) {
    using enum Pattern::Kind;
    if (pattern.kind == kTriple || pattern.kind == kPath) {
      Step step{is_triple(pattern) ? Step::Kind::kMatch : Step::Kind::kPath, &pattern, nullptr,
                pattern.nodes};
      if (step.nodes[3].is_none()) step.nodes[3] = scope.graph;
      step.fixed = listed(common(pattern.possible, scope.fixed));
      step.estimate = estimate_matches(runtime_, pattern, scope.possible);
      out.push_back(std::move(step));
    } else if (pattern.kind == kUnion || pattern.kind == kOptional) {
      Step step{pattern.kind == kUnion ? Step::Kind::kUnion : Step::Kind::kOptional};
      for (const Pattern& child : pattern.children)
        add_group(child, scope, step.inputs.emplace_back(), pattern.kind == kUnion);
      out.push_back(std::move(step));
    } else if (pattern.kind == kGroup) {
      add_group(pattern, scope, out);
    } else if (pattern.kind == kGraph) {
      add_graph(pattern, scope, out);
    } else if (pattern.kind == kBind) {
      add_bind(pattern.expressions[0], pattern.nodes[0].index, scope, out);
    } else {
      add_table(pattern, scope, out);
    }
  }

  Runtime& runtime_;
  bool filters_last_;
  Variables parameters_;
  Plan plan_;
};

}  // namespace

Plan make_plan(Runtime& runtime, bool filters_last) {
  return Planner(runtime, filters_last).plan();
}

}  // namespace braid::sparql
