// SPDX-License-Identifier: Apache-2.0
#include "query/plan/optimizer/match_planner.h"

#include "query/plan/optimizer/estimates.h"
#include "query/plan/optimizer/join_choice.h"
#include "query/plan/optimizer/partial_plan.h"

namespace braid::optimizer {
namespace {

using algebra::Filter;
using algebra::Traversal;
using Placement = Condition::Placement;

/// Larger patterns are planned from one start only.
constexpr std::size_t kNodesForAllStartsMax = 16;

bool is_subset(const Tables& some, const Tables& all) {
  return std::all_of(some.begin(), some.end(), [&](TableId table) { return contains(all, table); });
}

}  // namespace

void PartialPlan::emit(Operator op, double factor) {
  scope_.rows = std::min(scope_.rows * factor, 1e100);
  op.estimated_rows = scope_.all_rows();
  cost_ += scope_.rows;
  operators_.push_back(std::move(op));
  is_after_point_lookup_ = false;
}

void PartialPlan::filter(Expression condition, double factor, Filter::Mode mode) {
  const Filter* const last = operators_.empty() ? nullptr : as<Filter>(operators_.back());
  if (last == nullptr || last->mode != mode) operators_.push_back({Filter{{}, mode}});
  as<Filter>(operators_.back())->conditions.push_back(std::move(condition));
  cost_ += scope_.rows;
  scope_.rows *= factor;
  operators_.back().estimated_rows = scope_.all_rows();
}

void PartialPlan::bind_node(Slot slot, const std::optional<Tables>& source,
                            bool has_labels_tested) {
  const PatternNode& node = pattern_.nodes.at(slot);
  const bool is_implied = source && is_subset(*source, node.labelled) &&
                          (node.required_labels.empty() || has_labels_tested);
  if (!is_implied) {
    filter(algebra::has_labels(slot, node.labels), 1);
    for (const Expression& test : node.label_choices) filter(test, 1);
  }
  scope_.slots[slot] = {
      .tables = node.tables, .may_be_null = false, .likely_labels = node.likely_labels};
  if (open_nodes_.erase(slot) != 0) last_bound_ = slot;
  for (const std::size_t edge : node.edges) {
    if (!is_edge_placed_[edge]) frontier_.insert(edge);
  }
}

void PartialPlan::place_condition(std::size_t position, bool is_counted) {
  const Condition& condition = pattern_.conditions[position];
  if (is_condition_placed_[position] || condition.placement == Placement::last) return;
  if (!context_.switches.push_filters || (is_detached_ && condition.is_correlated)) return;
  for (const Slot slot : condition.needs) {
    if (!scope_.has(slot)) return;
  }
  is_condition_placed_[position] = true;
  filter(condition.expression, is_counted ? 1 : condition.selectivity,
         condition.placement == Placement::early ? Filter::Mode::exact : Filter::Mode::tentative);
}

void PartialPlan::place_conditions(Slot slot, const std::vector<std::size_t>& counted) {
  const auto at = pattern_.conditions_of.find(slot);
  if (at == pattern_.conditions_of.end()) return;
  for (const std::size_t each : at->second) place_condition(each, contains(counted, each));
}

void PartialPlan::begin() {
  for (const auto& [slot, node] : pattern_.nodes) {
    const SlotFacts* const facts = scope_.find(slot);
    if (facts == nullptr) {
      open_nodes_.insert(slot);
    } else {  // an expansion skips nulls by itself
      bind_node(slot, facts->may_be_null && node.edges.empty() ? std::nullopt : facts->tables);
    }
  }
  for (std::size_t i = 0; i < pattern_.conditions.size(); ++i) place_condition(i, false);
  for (std::size_t i = 0; i < pattern_.edges.size(); ++i) {
    if (scope_.has(pattern_.edges[i].pattern.slot)) place_defined_edge(i);
  }
}

std::vector<AccessPath> PartialPlan::starts(const WantedOrder* order) const {
  std::vector<AccessPath> out;
  for (const Slot slot : open_nodes_) {
    const PatternNode& node = pattern_.nodes.at(slot);
    AccessPath path = choose_access(slot, node.tables, pattern_, scope_, order, context_);
    if (is_detached_ && path.is_correlated) path = {slot, {}, node.tables, node.rows};
    out.push_back(std::move(path));
    if (!context_.switches.choose_order || out.size() >= kAlternativesMax) break;
    for (const std::size_t position : node.edges) {
      const PatternEdge& edge = pattern_.edges[position];
      if (edge.pattern.from != slot || edge.pattern.traversal != Traversal::edge) continue;
      path = choose_access(edge.pattern.slot, edge.tables, pattern_, scope_, order, context_);
      if (path.lookups.empty() || !path.scanned.empty()) continue;
      if (!is_detached_ || !path.is_correlated) out.push_back(std::move(path));
    }
  }
  const auto is_other = [&](const AccessPath& path) {
    return !contains(pattern_.starts, path.slot);
  };
  if (!std::ranges::all_of(out, is_other)) std::erase_if(out, is_other);
  return out;
}

double PartialPlan::rows_after_filters(const AccessPath& path) const {
  double rows = path.rows;
  for (const std::size_t position : pattern_.conditions_of.at(path.slot)) {
    const Condition& condition = pattern_.conditions[position];
    if (condition.needs.size() == 1 && !contains(path.conditions, position)) {
      rows *= condition.selectivity;
    }
  }
  return rows;
}

void PartialPlan::start(AccessPath path) {
  const Slot slot = path.slot;
  const double rows = path.rows;
  const std::vector<std::size_t> counted = path.conditions;
  const bool is_scan = path.lookups.empty();
  const bool is_point = path.is_point();
  const bool is_exact = demand_.is_read_only && path.lookups.size() == 1 &&
                        (path.lookups.front().by <= algebra::IndexLookup::By::key ||
                         path.lookups.front().by == algebra::IndexLookup::By::text);
  for (const std::size_t position : counted) is_condition_placed_[position] = is_exact;
  emit(to_operator(std::move(path), context_), rows);
  is_after_point_lookup_ = is_point;
  if (const auto node = pattern_.nodes.find(slot); node != pattern_.nodes.end()) {
    if (is_scan && context_.schema.is_schemaless()) {
      as<algebra::Scan>(operators_.back())->labels = node->second.required_labels;
      if (rows > node->second.rows)
        scope_.rows *= node->second.rows / rows;  // the others lack its edges
    }
    bind_node(slot, node->second.tables, is_scan);
    place_conditions(slot, counted);
    return;
  }
  scope_.define(slot);
  place_conditions(slot, counted);
  for (std::size_t i = 0; i < pattern_.edges.size(); ++i) {
    if (pattern_.edges[i].pattern.slot == slot) place_defined_edge(i);
  }
}

// Any node can be a hub, whatever the statistics say. With both ends known, the runtime finds an
// edge from the end that has fewer.
bool PartialPlan::look_up_far_end() {
  if (!context_.switches.choose_order || frontier_.size() > kAlternativesMax) return false;
  if (scope_.has_many_rows() && !is_after_point_lookup_) return false;
  for (const std::size_t position : frontier_) {
    const PatternEdge& edge = pattern_.edges[position];
    const Slot end = scope_.has(edge.pattern.from) ? edge.pattern.to : edge.pattern.from;
    if (!edge.is_adjacency() || scope_.has(end) || pattern_.conditions_of.at(end).empty()) continue;
    AccessPath path =
        choose_access(end, pattern_.nodes.at(end).tables, pattern_, scope_, nullptr, context_);
    if (!path.is_point() || (is_detached_ && path.is_correlated)) continue;
    start(std::move(path));
    return true;
  }
  return false;
}

Status PartialPlan::start_or_join() {
  std::vector<AccessPath> paths = starts(nullptr);
  AccessPath& best = *std::min_element(paths.begin(), paths.end(), [&](auto& left, auto& right) {
    return rows_after_filters(left) < rows_after_filters(right);
  });
  if (prefers_join(best, pattern_, scope_, demand_, context_)) return join(best.slot);
  start(std::move(best));
  return Unit{};
}

// Plans the connected part of the pattern around `member` on its own.
Status PartialPlan::join(Slot member) {
  const Demand all_rows{demand_.is_read_only};
  JoinOrder order(pattern_, all_rows, context_);
  PartialPlan part(pattern_, Scope{}, all_rows, order, context_);
  part.is_detached_ = true;
  const SlotSet component = component_of(member, pattern_);
  for (const Slot slot : component) {
    if (pattern_.nodes.contains(slot)) part.open_nodes_.insert(slot);
  }
  BRAID_ASSIGN(PartialPlan right, PartialPlan(part).cheapest(nullptr));
  const double cost = right.cost_ + kBuildCost * right.scope_.rows;
  if (const auto slot = node_to_join(component, cost, pattern_, scope_, context_)) {
    const PatternNode& node = pattern_.nodes.at(*slot);
    part.start({*slot, {}, node.tables, node.rows});
    frontier_ = part.frontier_;
    emit_join(std::move(part), {*slot});
  } else {
    emit_join(std::move(right), component);
  }
  return Unit{};
}

void PartialPlan::emit_join(PartialPlan right, const SlotSet& slots) {
  algebra::Join step{std::move(right.operators_)};
  for (std::size_t i = 0; i < pattern_.conditions.size(); ++i) {
    if (right.is_condition_placed_[i]) is_condition_placed_[i] = true;
  }
  std::vector<std::size_t> keys;
  for (const JoinKey& key : join_keys(slots, pattern_, scope_, context_)) {
    step.left_keys.push_back(*key.left);
    step.right_keys.push_back(*key.right);
    keys.push_back(key.condition);
  }
  double matches = right.scope_.rows;
  for (const std::size_t key : keys) matches *= pattern_.conditions[key].selectivity;
  cost_ += right.cost_ + kBuildCost * right.scope_.rows + kProbeCost * scope_.rows;
  emit({std::move(step)}, matches);
  for (const auto& [slot, facts] : right.scope_.slots) {
    scope_.slots[slot] = facts;
    open_nodes_.erase(slot);
  }
  for (const std::size_t position : right.placed_edges_) filter_shared_edges(position);
  for (const std::size_t position : right.placed_edges_) note_placed(position);
  // The keys are checked again, since the hash table treats NaN and nested nulls as equal.
  for (const auto& [slot, facts] : right.scope_.slots) place_conditions(slot, keys);
}

bool PartialPlan::follow_cheapest_order() {
  if (!context_.switches.choose_order) return false;
  const auto found = join_order_.cheapest(scope_, is_edge_placed_, is_detached_);
  if (!found) return false;
  const double cost = cost_ + found->cost / std::max(scope_.runs, 1.0);
  follow(found->first.get());
  cost_ = cost;
  return true;
}

void PartialPlan::follow(const JoinOrder::Step* step) {
  for (; step != nullptr; step = step->next.get()) {
    if (step->nested != nullptr) {
      nest(*step);
    } else if (step->lookup) {
      start(choose_access(*step->lookup, pattern_.nodes.at(*step->lookup).tables, pattern_, scope_,
                          nullptr, context_));
    } else {
      expand(step->edge);
    }
  }
}

// Nesting changes no result. mark_last_uses() turns the Apply into a count if it can.
void PartialPlan::nest(const JoinOrder::Step& step) {
  Relation outer = std::exchange(operators_, {});
  const auto known = scope_.slots;
  const double rows = scope_.rows;
  scope_.rows *= step.computed_fraction;
  follow(step.nested.get());
  algebra::Apply apply{algebra::Apply::Kind::inner, std::exchange(operators_, std::move(outer))};
  for (const auto& [slot, facts] : scope_.slots) {
    if (!known.contains(slot)) apply.defined.push_back(slot);
  }
  scope_.rows = rows;
  const bool is_one_step = apply.inner.size() == 1;
  emit(is_one_step ? std::move(apply.inner.front()) : Operator{std::move(apply)},
       step.kept_fraction);
}

Status PartialPlan::complete() {
  while (!frontier_.empty() || !open_nodes_.empty()) {
    BRAID_TRY(context_.budget.poll());
    if (frontier_.empty()) {
      BRAID_TRY(start_or_join());
    } else if (!look_up_far_end() && !follow_cheapest_order()) {
      expand(next_edge());
    }
  }
  return Unit{};
}

Result<PartialPlan> PartialPlan::cheapest(const WantedOrder* order) && {
  // A ranked search is worth repeating for each row of an outer relation.
  const bool is_ranked = order != nullptr && order->ranking != nullptr;
  if (!frontier_.empty() || open_nodes_.empty() || (scope_.has_many_rows() && !is_ranked) ||
      open_nodes_.size() > kNodesForAllStartsMax) {
    BRAID_TRY(complete());
    return std::move(*this);
  }
  std::optional<PartialPlan> best;
  for (AccessPath& path : starts(order)) {
    PartialPlan trial = *this;
    const bool is_ordered = path.is_ordered();
    trial.start(std::move(path));
    BRAID_TRY(trial.complete());
    if (is_ordered) trial.cost_ *= std::min(1.0, 20 / std::max(trial.scope_.rows, 1.0));
    if (!best || trial.cost_ < best->cost_) best.emplace(std::move(trial));
  }
  return *std::move(best);
}

Relation PartialPlan::finish(Scope& scope) && {
  for (const bool is_safe : {true, false}) {
    for (std::size_t i = 0; i < pattern_.conditions.size(); ++i) {
      const Condition& condition = pattern_.conditions[i];
      if ((condition.placement == Placement::early) != is_safe) continue;
      if (!is_condition_placed_[i]) {
        filter(condition.expression, condition.selectivity);
      } else if (!is_safe) {
        filter(condition.expression, 1, Filter::Mode::recheck);
      }
    }
  }
  scope.adopt(std::move(scope_));
  return std::move(operators_);
}

Result<Relation> plan_match(algebra::Match match, Scope& scope, const Demand& demand,
                            const Context& context) {
  const Pattern pattern = resolve(std::move(match), scope, context);
  JoinOrder order(pattern, demand, context);
  PartialPlan empty(pattern, scope.continued(), demand, order, context);
  empty.begin();
  BRAID_ASSIGN(PartialPlan plan, std::move(empty).cheapest(demand.order));
  return std::move(plan).finish(scope);
}

}  // namespace braid::optimizer
