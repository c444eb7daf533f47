// SPDX-License-Identifier: Apache-2.0
#include "query/plan/optimizer/optimizer.h"

#include "query/plan/optimizer/estimates.h"
#include "query/plan/optimizer/limits.h"
#include "query/plan/optimizer/liveness.h"
#include "query/plan/optimizer/match_planner.h"
#include "query/plan/optimizer/simplify.h"

namespace braid::optimizer {
namespace {

using Kind = Expression::Kind;

/// Assumed for a list that is unwound, and for a procedure.
constexpr double kGeneratedRows = 10;

SlotFacts facts_of(const Expression& value, const Scope& scope) {
  const SlotFacts* const facts = value.kind == Kind::slot ? scope.find(value.slot) : nullptr;
  return facts == nullptr ? SlotFacts{} : *facts;
}

/// Whether a small pattern means the same as a part of a larger one.
bool can_be_fused(const Operator& op) {
  constexpr std::size_t kNodesMax = 12;
  const auto* const match = as<algebra::Match>(op);
  if (match == nullptr || match->nodes.size() > kNodesMax || algebra::is_volatile(op)) return false;
  if (!match->has_distinct_edges && match->edges.size() > 1) return false;
  return std::all_of(match->edges.begin(), match->edges.end(),
                     [](const auto& edge) { return edge.traversal == algebra::Traversal::edge; });
}

/// A pattern finds the ends of a known edge faster on its own.
bool reuses_edge(const algebra::Match& earlier, const algebra::Match& later) {
  for (const algebra::EdgePattern& known : earlier.edges) {
    for (const algebra::EdgePattern& edge : later.edges) {
      if (edge.slot == known.slot) return true;
    }
  }
  return false;
}

/// Joins a Match with the filters and patterns that directly follow it, to plan them together.
void fuse_matches(Relation& relation) {
  const auto move_all = [](auto& from, auto& to) {
    for (auto& each : from) to.push_back(std::move(each));
  };
  Relation out;
  for (Operator& op : relation) {
    auto* const match = out.empty() ? nullptr : as<algebra::Match>(out.back());
    if (auto* const filter = as<algebra::Filter>(op); filter != nullptr && match != nullptr) {
      move_all(filter->conditions, match->conditions);
    } else if (match != nullptr && can_be_fused(out.back()) && can_be_fused(op) &&
               !reuses_edge(*match, *as<algebra::Match>(op))) {
      algebra::Match& next = *as<algebra::Match>(op);
      for (algebra::EdgePattern& edge : next.edges)
        edge.clause = static_cast<std::uint32_t>(match->edges.size());
      move_all(next.nodes, match->nodes);
      move_all(next.edges, match->edges);
      move_all(next.conditions, match->conditions);
      match->has_distinct_edges = true;
    } else {
      out.push_back(std::move(op));
    }
  }
  relation = std::move(out);
}

/// The position of the last operator that mentions each slot.
std::map<Slot, std::size_t> last_uses_in(const Relation& relation) {
  std::map<Slot, std::size_t> out;
  for (std::size_t at = 0; at < relation.size(); ++at) {
    for (const Slot slot : algebra::slots_of(relation[at])) out[slot] = at;
  }
  return out;
}

class Planner {
 public:
  Planner(const Context& context, bool is_read_only)
      : context_(context), is_read_only_(is_read_only) {}

  /// `is_collapsible`: only the number of its results is needed, or whether there is one.
  Status plan(Relation& relation, Scope& scope, bool is_collapsible = false) {
    if (context_.statement.may_skip_errors) fuse_matches(relation);
    if (context_.switches.materialize_late) project_after_limits(relation);
    // The index does not have the changes of a running statement in order.
    std::optional<TopRows> top = is_read_only_ ? find_top_rows(relation) : std::nullopt;
    const std::vector<bool> collapsible = collapsible_outputs(relation, is_collapsible);
    std::map<Slot, std::size_t> last_uses;
    if (contains(collapsible, true)) last_uses = last_uses_in(relation);
    Relation out;
    for (std::size_t at = 0; at < relation.size(); ++at) {
      Operator& op = relation[at];
      Demand demand{is_read_only_, top ? &top->order : nullptr};
      if (collapsible[at] && context_.switches.factorize) {
        demand.is_read = [&](Slot slot) { return last_uses[slot] > at; };
      }
      if (auto* const match = as<algebra::Match>(op)) {
        BRAID_ASSIGN(Relation steps, plan_pattern(*match, scope, demand));
        const auto first =
            std::find_if_not(steps.begin(), steps.end(), algebra::is<algebra::Filter>);
        const auto* const lookup =
            first == steps.end() ? nullptr : as<algebra::IndexLookup>(*first);
        if (top && lookup != nullptr && lookup->is_ordered) {
          as<algebra::Sort>(relation[top->sort])->is_presorted = true;
        }
        for (Operator& step : steps) out.push_back(std::move(step));
      } else {
        auto* const apply = as<algebra::Apply>(op);
        BRAID_TRY(apply ? plan_apply(*apply, scope, demand) : plan_operator(op, scope));
        op.estimated_rows = scope.all_rows();
        out.push_back(std::move(op));
      }
      top.reset();
    }
    relation = std::move(out);
    return Unit{};
  }

 private:
  Status check_size(std::size_t more) const {
    if (graph_operators_ + more <= kGraphOperatorsMax) return Unit{};
    return Error(ErrorCode::resource_limit,
                 "the query matches too many nodes and edges; split it into several queries")
        .with("resource", "query_operations")
        .with("limit", kGraphOperatorsMax);
  }

  Result<Relation> plan_pattern(algebra::Match& match, Scope& scope, const Demand& demand) {
    BRAID_TRY(check_size(std::max(match.edges.size(), match.nodes.size() / 4)));
    Scope inside = scope.nested();
    BRAID_ASSIGN(Relation steps, plan_match(std::move(match), scope, demand, context_));
    inside.is_repeated = true;
    BRAID_TRY(plan_subqueries(steps, inside));
    return steps;
  }

  /// For operators that are planned, except for their expressions.
  Status plan_subqueries(Relation& steps, Scope& scope) {
    for (Operator& step : steps) {
      if (algebra::is<algebra::Scan, algebra::IndexLookup, algebra::Expand>(step))
        ++graph_operators_;
      BRAID_TRY(check_size(0));
      const auto parts = algebra::parts_of(step);
      for (const Slot slot : parts.slots) scope.define(slot);
      for (Expression* expression : parts.expressions) BRAID_TRY(plan(*expression, scope));
      for (Relation* inner : parts.relations) BRAID_TRY(plan_subqueries(*inner, scope));
      scope.runs = step.estimated_rows;
    }
    return Unit{};
  }

  Status plan(Expression& expression, const Scope& scope) {
    const Kind kind = expression.kind;
    Scope inside = scope.nested();
    const bool binds = kind == Kind::let || (kind >= Kind::comprehension && kind <= Kind::reduce);
    if (binds) inside.define(expression.slot);
    if (kind == Kind::reduce) inside.define(expression.accumulator);
    for (Expression& operand : expression.operands)
      BRAID_TRY(plan(operand, binds ? inside : scope));
    if (!expression.relation) return Unit{};
    Relation inner = *expression.relation;
    BRAID_TRY(plan(inner, inside, kind <= Kind::count));
    expression.relation = std::make_shared<const Relation>(std::move(inner));
    return Unit{};
  }

  Status plan_operator(Operator& op, Scope& scope) {
    if (auto* const merge = as<algebra::Merge>(op)) return plan_merge(*merge, scope);
    note_effect(op, scope);
    const auto parts = algebra::parts_of(op);
    double branch_rows = 0;
    for (Relation* inner : parts.relations) {
      Scope inside = scope.nested();
      BRAID_TRY(plan(*inner, inside));
      branch_rows += inside.rows;
      if (algebra::is<algebra::Join>(op)) scope.slots.merge(inside.slots);
    }
    if (!parts.relations.empty()) scope.rows *= branch_rows;
    for (const Slot slot : parts.slots) scope.define(slot);
    for (Expression* expression : parts.expressions) BRAID_TRY(plan(*expression, scope));
    scope.rows = Estimator(context_, scope).rows_after(op);
    if (algebra::is<algebra::Aggregate>(op)) {
      // An aggregate without keys also has a row if no row passed the checks of outer slots.
      std::erase_if(scope.slots, [&](const auto& entry) {
        return scope.outer != nullptr && scope.outer->has(entry.first);
      });
    }
    return Unit{};
  }

  static void note_effect(Operator& op, Scope& scope) {
    if (const auto* const project = as<algebra::Project>(op)) {
      for (const auto& each : project->bindings)
        scope.slots[each.slot] = facts_of(each.value, scope);
    } else if (auto* const aggregate = as<algebra::Aggregate>(op)) {
      for (const auto& key : aggregate->keys) scope.slots[key.slot] = facts_of(key.value, scope);
      for (algebra::Aggregate::Call& call : aggregate->calls) {
        if (call.function || call.is_distinct || call.arguments.empty()) continue;
        if (!facts_of(call.arguments.front(), scope).may_be_null) call.arguments.clear();
      }
    } else if (const auto* const limit = as<algebra::Limit>(op); limit && limit->count) {
      const datum::Datum& count = limit->count->value;
      if (count.is_number()) scope.rows = std::min(scope.rows, std::max(count.as_real(), 0.0));
    } else if (auto* const sort = as<algebra::Sort>(op)) {
      // The runtime's own order of nodes can differ from one run to the next.
      for (algebra::Sort::Key& key : sort->keys) {
        if (facts_of(key.value, scope).tables)
          key.value = algebra::unary(Kind::element_id, key.value);
      }
    } else if (algebra::is<algebra::Unwind, algebra::ProcedureCall>(op)) {
      scope.rows = std::max(scope.rows, 1.0) * kGeneratedRows;
    }
  }

  Status plan_apply(algebra::Apply& apply, Scope& scope, const Demand& demand) {
    Scope inside = scope.nested();
    if (apply.kind > algebra::Apply::Kind::optional) {
      return plan(apply.inner, inside, apply.kind != algebra::Apply::Kind::effect);
    }
    bool is_counted = demand.is_read != nullptr;
    for (const Slot slot : algebra::slots_of(apply.inner)) {
      if (scope.has(slot)) continue;
      apply.defined.push_back(slot);
      is_counted = is_counted && (slot == apply.marker || !demand.is_read(slot));
    }
    BRAID_TRY(plan(apply.inner, inside, is_counted));
    const bool is_optional = apply.kind == algebra::Apply::Kind::optional;
    for (auto& [slot, facts] : inside.slots) {
      facts.may_be_null = facts.may_be_null || is_optional;
      if (!scope.has(slot)) scope.slots[slot] = std::move(facts);
    }
    if (!is_counted) scope.rows *= std::max(inside.rows, 1.0);
    return Unit{};
  }

  Status plan_merge(algebra::Merge& merge, Scope& scope) {
    Scope created = scope.nested();
    BRAID_TRY(plan(merge.on_create, created));
    Scope matched = scope.nested();
    BRAID_TRY(plan(merge.match, matched));
    BRAID_TRY(plan(merge.on_match, matched));
    for (const auto& [slot, facts] : matched.slots) scope.define(slot);
    return Unit{};
  }

  const Context& context_;
  const bool is_read_only_;
  std::size_t graph_operators_ = 0;
};

}  // namespace

Result<algebra::Statement> optimize(algebra::Statement statement, const schema::Schema& schema,
                                    Statistics& statistics, const Switches& switches,
                                    const datum::Budget& budget) {
  const Context context{statement, schema, statistics, switches, budget};
  Scope scope;
  const bool is_read_only = !algebra::writes(statement.relation);
  if (is_read_only && switches.simplify) simplify(statement, schema);
  BRAID_TRY(Planner(context, is_read_only).plan(statement.relation, scope));
  mark_last_uses(statement, switches);
  return statement;
}

}  // namespace braid::optimizer
