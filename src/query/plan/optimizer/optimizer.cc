// SPDX-License-Identifier: Apache-2.0
#include "query/plan/optimizer/optimizer.h"

#include "query/plan/optimizer/estimates.h"
#include "query/plan/optimizer/label_estimates.h"
#include "query/plan/optimizer/limits.h"
#include "query/plan/optimizer/liveness.h"
#include "query/plan/optimizer/match_planner.h"
#include "query/plan/optimizer/match_rewrites.h"
#include "query/plan/optimizer/simplify.h"
#include "query/plan/use_marking.h"

namespace braid::optimizer {
namespace {

using Kind = Expression::Kind;

/// Assumed for a list that is unwound, and for a procedure.
constexpr double kGeneratedRows = 10;

/// The patterns that one statement may plan in order to compare rewrites.
constexpr std::size_t kTrialsMax = 256;
/// A pattern is not rewritten if it has less work for each input row, or fewer rows for a join.
constexpr double kRewrittenWorkMin = 64;
/// By how much a rewrite must reduce the work, since estimates err and it runs on one thread.
constexpr double kGainMin = 2;
/// A join also does all of its work if far fewer rows arrive than expected.
constexpr double kJoinGainMin = 4;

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
    if (auto* const filter = as<algebra::Filter>(op); filter != nullptr && match != nullptr &&
                                                      !algebra::is_volatile(out.back()) &&
                                                      algebra::probe_of(op) == nullptr) {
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
      move_all(next.deleted, match->deleted);
      match->reliance = std::max(match->reliance, next.reliance);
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

bool starts_in_order(const Relation& steps) {
  const auto first = std::find_if_not(steps.begin(), steps.end(), algebra::is<algebra::Filter>);
  const auto* const lookup = first == steps.end() ? nullptr : as<algebra::IndexLookup>(*first);
  return lookup != nullptr && lookup->is_ordered;
}

/// Whether a planned pattern scans a table or reads a secondary index.
bool has_wide_start(const Relation& steps) {
  using By = algebra::IndexLookup::By;
  return std::ranges::any_of(steps, [](const Operator& step) {
    if (const auto* const lookup = as<algebra::IndexLookup>(step))
      return lookup->by == By::properties || lookup->by == By::label;
    return algebra::is<algebra::Scan>(step) ||
           std::ranges::any_of(algebra::parts_of(step).relations,
                               [](const Relation* inner) { return has_wide_start(*inner); });
  });
}

void add_probes(algebra::Match& match, const Scope& scope, Relation& out) {
  if (match.reliance == algebra::Reliance::none) return;
  auto probes = algebra::take_probes(match, [&scope](Slot slot) { return scope.has(slot); });
  if (!probes.empty()) out.push_back({algebra::Filter{std::move(probes)}, scope.all_rows()});
}

/// One way to run a Match.
struct MatchPlan {
  Scope scope;
  Relation steps = {};
  /// That of a rewrite is multiplied by the gain that it must have.
  double work = 0;
  std::size_t graph_operators = 0;
};

/// What is needed of a relation's results.
enum class Need : std::uint8_t { rows, count, existence };

class Planner {
 public:
  Planner(const Context& context, bool is_read_only)
      : context_(context), is_read_only_(is_read_only) {}

  Status plan(Relation& relation, Scope& scope, Need need = Need::rows) {
    if (context_.statement.may_skip_errors) fuse_matches(relation);
    if (context_.switches.use_keys) use_order_of_procedure(relation);
    if (context_.switches.materialize_late) project_after_limits(relation);
    // The index does not have the changes of a running statement in order.
    std::optional<TopRows> top = is_read_only_ ? find_top_rows(relation) : std::nullopt;
    const std::vector<bool> collapsible = collapsible_outputs(relation, need != Need::rows);
    std::map<Slot, std::size_t> last_uses;
    if (contains(collapsible, true)) last_uses = last_uses_in(relation);
    const bool is_limited_after = is_limited_;
    Relation out;
    for (std::size_t at = 0; at < relation.size(); ++at) {
      Operator& op = relation[at];
      is_limited_ = algebra::is_limited(std::span(relation).subspan(at + 1), is_limited_after);
      Demand demand{is_read_only_, top ? &top->order : nullptr};
      demand.needs_one_match = need == Need::existence;
      if (collapsible[at] && context_.switches.factorize) {
        demand.is_read = [&](Slot slot) { return last_uses[slot] > at; };
      }
      if (auto* const match = as<algebra::Match>(op)) {
        add_probes(*match, scope, out);
        BRAID_ASSIGN(Relation steps, plan_pattern(*match, scope, demand));
        if (top && starts_in_order(steps))
          as<algebra::Sort>(relation[top->sort])->is_presorted = true;
        for (Operator& step : steps) out.push_back(std::move(step));
      } else {
        auto* const apply = as<algebra::Apply>(op);
        BRAID_TRY(apply ? plan_apply(*apply, scope, demand) : plan_operator(op, scope));
        op.estimated_rows = scope.all_rows();
        out.push_back(std::move(op));
      }
      top.reset();
    }
    is_limited_ = is_limited_after;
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

  /// Plans the Match, or the best of its rewrites. None starts from its first `settled` conditions.
  Result<Relation> plan_pattern(algebra::Match& match, Scope& scope, const Demand& demand,
                                std::size_t settled = 0) {
    if (open_trials_ > 0) ++trials_;
    if (match.conditions.empty() || trials_ >= kTrialsMax)
      return plan_as_written(std::move(match), scope, demand);
    const std::size_t operators_before = graph_operators_;
    MatchPlan best{scope.continued()};
    BRAID_ASSIGN(best.steps, plan_as_written(match, best.scope, demand));
    best.graph_operators = std::exchange(graph_operators_, operators_before);
    best.work = work_of(best.steps, scope.all_rows());
    if (starts_in_order(best.steps))
      best.work *= std::min(1.0, 20 / std::max(best.scope.rows, 1.0));
    if (demand.needs_one_match)
      best.work /= std::max(best.scope.rows / std::max(scope.rows, 1.0), 1.0);
    const bool may_start =
        best.work >= kRewrittenWorkMin * scope.all_rows() && has_wide_start(best.steps);
    // A statement that writes would build the join again after each change.
    const bool may_join = is_read_only_ && !is_limited_ && scope.all_rows() >= kRewrittenWorkMin;
    if ((may_start || may_join) && !algebra::is_volatile(Operator{match})) {
      match.conditions = conjuncts_of(std::move(match.conditions), context_);
      for (std::size_t i = settled;
           may_start && i < match.conditions.size() && trials_ < kTrialsMax; ++i) {
        for (MatchRewrite& rewrite : starts_from(i, match, scope, context_))
          BRAID_TRY(try_rewrite(rewrite, scope, demand, best));
      }
      if (auto join = may_join ? decorrelated(match, scope, context_) : std::nullopt)
        BRAID_TRY(try_rewrite(*join, scope, demand, best));
    }
    graph_operators_ = best.graph_operators;
    scope.adopt(std::move(best.scope));
    return std::move(best.steps);
  }

  Status try_rewrite(MatchRewrite& rewrite, const Scope& scope, Demand demand, MatchPlan& best) {
    const double gain = algebra::is<algebra::Join>(rewrite.first) ? kJoinGainMin : kGainMin;
    const std::size_t operators_before = graph_operators_;
    demand.order = nullptr;
    MatchPlan trial{scope.continued()};
    ++open_trials_;
    const Result<bool> is_planned = plan_rewrite(rewrite, trial, demand, best.work / gain);
    --open_trials_;
    trial.graph_operators = std::exchange(graph_operators_, operators_before);
    if (!is_planned && is_planned.error().code() != ErrorCode::resource_limit)
      return is_planned.error();
    if (!is_planned || !*is_planned) return Unit{};
    trial.work = gain * work_of(trial.steps, scope.all_rows());
    if (trial.work < best.work) best = std::move(trial);
    return Unit{};
  }

  /// False if it has given up, because the work exceeds `work_max`.
  Result<bool> plan_rewrite(MatchRewrite& rewrite, MatchPlan& out, const Demand& demand,
                            double work_max) {
    Scope& scope = out.scope;
    if (auto* const all = as<algebra::Union>(rewrite.first)) {
      BRAID_ASSIGN(const bool is_planned, plan_union(*all, rewrite, scope, work_max));
      if (!is_planned) return false;
    } else if (auto* const join = as<algebra::Join>(rewrite.first)) {
      BRAID_TRY(plan_right_side(*join, scope));
    } else if (auto* const apply = as<algebra::Apply>(rewrite.first)) {
      BRAID_TRY(plan_apply(*apply, scope, {is_read_only_}));
    } else {
      algebra::Binding& list = as<algebra::Unwind>(rewrite.first)->list;
      BRAID_TRY(plan(list.value, scope));
      scope.rows *=
          Estimator(context_, scope).list_size(list.value.operands[0]).value_or(kGeneratedRows);
      scope.define(list.slot);
    }
    rewrite.first.estimated_rows = scope.all_rows();
    BRAID_ASSIGN(out.steps, plan_pattern(rewrite.rest, scope, demand));
    out.steps.insert(out.steps.begin(), std::move(rewrite.first));
    return true;
  }

  Result<bool> plan_union(algebra::Union& all, MatchRewrite& rewrite, Scope& scope,
                          double work_max) {
    using algebra::Filter;
    if (rewrite.early_values.empty()) return plan_branches(all, scope, work_max);
    Scope inside = scope.nested();
    const double input_rows = scope.all_rows();
    for (Expression& value : rewrite.early_values) BRAID_TRY(plan(value, inside));
    BRAID_ASSIGN(Relation original, plan_as_written(*rewrite.original, inside, {is_read_only_}));
    BRAID_ASSIGN(const bool is_planned, plan_branches(all, scope, work_max));
    if (!is_planned) return false;
    original.insert(original.begin(), {Filter{rewrite.early_values, Filter::Mode::not_computable}});
    Relation split{{Filter{std::move(rewrite.early_values), Filter::Mode::computable}}, {all}};
    split.front().estimated_rows = input_rows;
    split.back().estimated_rows = scope.all_rows();
    all.branches = {{std::move(split), all.slots}, {std::move(original), all.slots}};
    return true;
  }

  Result<bool> plan_branches(algebra::Union& all, Scope& scope, double work_max) {
    Scope after{.rows = 0};
    for (algebra::Union::Branch& branch : all.branches) {
      Scope inside = scope.nested();
      algebra::Match match = std::move(*as<algebra::Match>(branch.relation.front()));
      BRAID_ASSIGN(branch.relation,
                   plan_pattern(match, inside, {is_read_only_}, match.conditions.size() - 1));
      work_max -= work_of(branch.relation, scope.all_rows());
      if (work_max < 0) return false;
      after.rows += scope.rows * inside.rows;
      for (const Slot slot : all.slots) {
        const SlotFacts& facts = *inside.find(slot);
        std::optional<Tables>& tables = after.slots.try_emplace(slot, facts).first->second.tables;
        if (!facts.tables) tables.reset();
        if (!tables) continue;
        for (const TableId table : *facts.tables) {
          if (!contains(*tables, table)) tables->push_back(table);
        }
      }
    }
    scope.adopt(std::move(after));
    return true;
  }

  Status plan_right_side(algebra::Join& join, Scope& scope) {
    Scope right;
    BRAID_TRY(plan(join.right, right));
    right.rows *= scope.rows;
    scope.adopt(std::move(right));
    for (std::size_t i = 0; i < join.left_keys.size(); ++i) {
      scope.rows *= Estimator(context_, scope)
                        .selectivity(algebra::compare(datum::Comparison::equal, join.left_keys[i],
                                                      join.right_keys[i]));
    }
    // A guess must not turn many rows into one, for which patterns are planned without joins.
    if (!scope.is_repeated) scope.rows = std::max(scope.rows, 2.0);
    return Unit{};
  }

  Result<Relation> plan_as_written(algebra::Match match, Scope& scope, const Demand& demand) {
    BRAID_TRY(check_size(std::max(match.edges.size(), match.nodes.size() / 4)));
    Scope inside = scope.nested();
    BRAID_ASSIGN(Relation steps, plan_match(std::move(match), scope, demand, context_));
    inside.is_repeated = true;
    const bool was_limited = std::exchange(is_limited_, is_limited_ || starts_in_order(steps));
    BRAID_TRY(plan_subqueries(steps, inside));
    is_limited_ = was_limited;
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
      for (Expression* expression : parts.expressions) {
        BRAID_TRY(plan(*expression, scope));
        if (algebra::is<algebra::Filter>(step) && expression != parts.expressions.back())
          scope.runs *= Estimator(context_, scope).selectivity(*expression);
      }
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
    if (binds && kind != Kind::let) inside.is_repeated = true;
    for (Expression& operand : expression.operands)
      BRAID_TRY(plan(operand, binds && &operand != expression.operands.data() ? inside : scope));
    if (!expression.relation) return Unit{};
    Relation inner = *expression.relation;
    const Need need = kind == Kind::count ? Need::count : Need::rows;
    BRAID_TRY(plan(inner, inside, kind == Kind::exists ? Need::existence : need));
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
    const double input = std::exchange(scope.rows, Estimator(context_, scope).rows_after(op));
    for (const Slot slot : parts.slots) {
      const auto own = scope.slots.find(slot);
      if (own != scope.slots.end() && !scope.has_many_rows()) own->second.is_fixed = true;
    }
    if (const auto* const aggregate = as<algebra::Aggregate>(op)) {
      note_lists(*aggregate, input / std::max(scope.rows, 1.0), scope);
      // An aggregate without keys also has a row if no row passed the checks of outer slots.
      std::erase_if(scope.slots, [&](const auto& entry) {
        return scope.outer != nullptr && scope.outer->has(entry.first);
      });
    }
    return Unit{};
  }

  void note_lists(const algebra::Aggregate& aggregate, double group_rows, Scope& scope) const {
    for (const algebra::Aggregate::Call& call : aggregate.calls) {
      if (!call.function || call.function->name != "collect") continue;
      SlotFacts& facts = scope.slots[call.slot];
      facts.list_size = std::max(group_rows, kGeneratedRows);
      // Without tables, a pattern checks that the node has not been deleted.
      if (is_read_only_) facts.element_tables = facts_of(call.arguments[0], scope).tables;
      facts.likely_labels = facts_of(call.arguments[0], scope).likely_labels;
      if (!call.is_distinct || !facts.element_tables) continue;
      double nodes = kGeneratedRows;
      for (const TableId table : *facts.element_tables) nodes += context_.statistics.rows(table);
      if (!facts.likely_labels.empty())
        nodes = rows_passing(context_.schema.node_types()[0].id, facts.likely_labels, context_);
      facts.list_size = std::min(*facts.list_size, nodes);
    }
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
    } else if (const auto* const unwind = as<algebra::Unwind>(op)) {
      const SlotFacts list = facts_of(unwind->list.value, scope);
      scope.slots[unwind->list.slot] = {.tables = list.element_tables,
                                        .likely_labels = list.likely_labels};
      scope.rows =
          std::min(std::max(scope.rows, 1.0) * list.list_size.value_or(kGeneratedRows), 1e100);
    } else if (algebra::is<algebra::ProcedureCall, algebra::DynamicMatch>(op)) {
      scope.rows = std::max(scope.rows, 1.0) * kGeneratedRows;
    }
  }

  Status plan_apply(algebra::Apply& apply, Scope& scope, const Demand& demand) {
    Scope inside = scope.nested();
    if (apply.kind > algebra::Apply::Kind::optional) {
      return plan(apply.inner, inside,
                  apply.kind == algebra::Apply::Kind::effect ? Need::rows : Need::existence);
    }
    bool is_counted = demand.is_read != nullptr;
    for (const Slot slot : algebra::slots_of(apply.inner)) {
      if (scope.has(slot)) continue;
      apply.defined.push_back(slot);
      is_counted = is_counted && (slot == apply.marker || !demand.is_read(slot));
    }
    BRAID_TRY(plan(apply.inner, inside, is_counted ? Need::count : Need::rows));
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
  /// Whether the current operator may get far fewer rows than estimated, because of a Limit.
  bool is_limited_ = false;
  std::size_t open_trials_ = 0;
  std::size_t trials_ = 0;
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
