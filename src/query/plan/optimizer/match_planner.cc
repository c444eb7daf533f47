// SPDX-License-Identifier: Apache-2.0
#include "query/plan/optimizer/match_planner.h"

#include <cmath>
#include <set>

#include "query/plan/optimizer/access_path.h"
#include "query/plan/optimizer/estimates.h"
#include "query/plan/optimizer/join_choice.h"
#include "query/plan/optimizer/join_order.h"

namespace braid::optimizer {
namespace {

using algebra::Direction;
using algebra::Filter;
using algebra::slot_value;
using algebra::Traversal;
using datum::Comparison;
using Kind = Expression::Kind;
using Placement = Condition::Placement;

/// Larger patterns are planned from one start only.
constexpr std::size_t kNodesForAllStartsMax = 16;
/// Alternatives that are compared for one step, which keeps large patterns linear.
constexpr std::size_t kAlternativesMax = 64;

bool is_subset(const Tables& some, const Tables& all) {
  return std::all_of(some.begin(), some.end(), [&](TableId table) { return contains(all, table); });
}

Expression choice(Expression condition, Expression then, Expression otherwise) {
  Expression out = algebra::binary(Kind::choice, std::move(condition), std::move(then));
  out.operands.push_back(std::move(otherwise));
  return out;
}

/// One plan under construction. It is copied to try several starts.
class PartialPlan {
 public:
  PartialPlan(const Pattern& pattern, Scope scope, const Demand& demand, JoinOrder& order,
              const Context& context)
      : pattern_(pattern),
        join_order_(order),
        context_(context),
        demand_(demand),
        scope_(std::move(scope)),
        is_edge_placed_(pattern.edges.size()),
        is_condition_placed_(pattern.conditions.size()) {}

  /// Checks the slots that are defined before the pattern.
  void begin();
  /// Places all nodes and edges, in the cheapest order that it finds.
  Result<PartialPlan> cheapest(const WantedOrder* order) &&;
  /// Adds the remaining conditions.
  Relation finish(Scope& scope) &&;

 private:
  void emit(Operator op, double factor);
  void filter(Expression condition, double factor, Filter::Mode mode = Filter::Mode::exact);
  /// `source`: the tables that the node can come from, if known.
  void bind_node(Slot slot, const std::optional<Tables>& source, bool is_label_counted = true);
  void place_conditions(Slot slot, const std::vector<std::size_t>& counted = {});
  void place_condition(std::size_t position, bool is_counted);

  std::vector<AccessPath> starts(const WantedOrder* order) const;
  double rows_after_filters(const AccessPath& path) const;
  void start(AccessPath path);
  bool look_up_far_end();
  Status start_or_join();
  Status join(Slot member);
  void emit_join(PartialPlan right, const SlotSet& slots);
  Status complete();

  bool follow_cheapest_order();
  void follow(const JoinOrder::Step* step);
  void nest(const JoinOrder::Step& step);

  Slot start_of(const PatternEdge& edge) const;
  double fan_out(const PatternEdge& edge) const;
  void add_intersections(std::size_t position, algebra::Expand& step) const;
  std::size_t next_edge() const;
  void expand(std::size_t position);
  void place_defined_edge(std::size_t position);
  void note_placed(std::size_t position);
  bool may_share_edges(const PatternEdge& left, const PatternEdge& right) const {
    return may_repeat_edge(left, right, pattern_, context_.schema);
  }
  void filter_shared_edges(std::size_t position);

  const Pattern& pattern_;
  JoinOrder& join_order_;
  const Context& context_;
  const Demand& demand_;
  Scope scope_;
  /// Whether this is the right side of a join, which cannot see the slots before the pattern.
  bool is_detached_ = false;
  Relation operators_;
  double cost_ = 0;
  std::set<Slot> open_nodes_;
  std::optional<Slot> last_bound_;
  /// Whether each row so far comes from a lookup of its own.
  bool is_after_point_lookup_ = false;
  /// The unplaced edges that have a defined end.
  std::set<std::size_t> frontier_;
  std::vector<std::size_t> placed_edges_;
  std::vector<bool> is_edge_placed_;
  std::vector<bool> is_condition_placed_;
};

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

void PartialPlan::bind_node(Slot slot, const std::optional<Tables>& source, bool is_label_counted) {
  const PatternNode& node = pattern_.nodes.at(slot);
  const bool is_implied = source && is_subset(*source, node.labelled) &&
                          (node.labels.empty() || !context_.schema.is_schemaless());
  if (!is_implied) {
    const double all = is_label_counted ? 0 : context_.statistics.rows(node.labelled.front());
    filter(has_labels(slot, node.labels), is_label_counted ? 1 : node.rows / all);
    for (const Expression& test : node.label_choices) filter(test, 1);
  }
  scope_.slots[slot] = {node.tables, false};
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
    bind_node(slot, node->second.tables, !is_scan);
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

// An edge between two known nodes is searched in the shorter lists, those of the larger table.
// A path is searched from the node that was found earlier, which consecutive rows tend to share.
Slot PartialPlan::start_of(const PatternEdge& edge) const {
  const Slot from = edge.pattern.from;
  const Slot to = edge.pattern.to;
  if (!scope_.has(from)) return to;
  if (scope_.has(to) && edge.pattern.traversal == Traversal::trails)
    return from == last_bound_ ? to : from;
  const bool has_choice = scope_.has(to) && edge.is_adjacency() && demand_.is_read_only;
  return has_choice && pattern_.nodes.at(to).rows > pattern_.nodes.at(from).rows ? to : from;
}

double PartialPlan::fan_out(const PatternEdge& edge) const {
  const Slot from = start_of(edge);
  const FanOut fan = fan_out_of(edge, from, pattern_, context_);
  if (scope_.has(edge.other_end(from))) return fan.between;
  const std::vector<std::size_t>& others = pattern_.nodes.at(from).edges;
  const bool turns = std::any_of(others.begin(), others.end(), [&](std::size_t other) {
    return is_edge_placed_[other] && share_lists(edge, pattern_.edges[other], from);
  });
  return turns ? fan.weighted : fan.mean;
}

void PartialPlan::add_intersections(std::size_t position, algebra::Expand& step) const {
  const Slot end = step.pattern.to;
  for (const std::size_t other : pattern_.nodes.at(end).edges) {
    const PatternEdge& edge = pattern_.edges[other];
    const Slot known = edge.other_end(end);
    if (other == position || !edge.is_adjacency() || !scope_.has(known)) continue;
    step.within.push_back({known, edge.direction_from(known), edge.tables});
  }
}

std::size_t PartialPlan::next_edge() const {
  std::size_t best = *frontier_.begin();
  double best_rank = HUGE_VAL;
  std::size_t compared = 0;
  for (const std::size_t position : frontier_) {
    const PatternEdge& edge = pattern_.edges[position];
    const Slot end = scope_.has(edge.pattern.from) ? edge.pattern.to : edge.pattern.from;
    double rank = scope_.has(end) ? 0 : rows_after_filters({end, {}, {}, fan_out(edge)});
    if (!context_.switches.choose_order) rank = 0;
    if (edge.is_shortest()) rank = 1e200;  // it must avoid the edges of all other steps
    if (rank < best_rank) {
      best = position;
      best_rank = rank;
    }
    if (++compared == kAlternativesMax) break;
  }
  return best;
}

void PartialPlan::filter_shared_edges(std::size_t position) {
  if (!pattern_.has_distinct_edges) return;
  const auto as_list = [](const PatternEdge& edge) {
    Expression value = slot_value(edge.pattern.slot);
    if (edge.pattern.traversal != Traversal::edge) return value;
    return algebra::unary(Kind::list, std::move(value));
  };
  const PatternEdge& edge = pattern_.edges[position];
  for (const std::size_t earlier : placed_edges_) {
    const PatternEdge& other = pattern_.edges[earlier];
    if (!may_share_edges(edge, other)) continue;
    if (edge.pattern.traversal == Traversal::edge && other.pattern.traversal == Traversal::edge) {
      filter(algebra::compare(Comparison::not_equal, slot_value(edge.pattern.slot),
                              slot_value(other.pattern.slot)),
             1);
      continue;
    }
    const Slot each = context_.statement.add_slot();
    Expression none =
        algebra::binary(Kind::for_none, as_list(edge),
                        algebra::binary(Kind::in_list, slot_value(each), as_list(other)));
    none.slot = each;
    filter(std::move(none), 1);
  }
}

void PartialPlan::note_placed(std::size_t position) {
  is_edge_placed_[position] = true;
  frontier_.erase(position);
  placed_edges_.push_back(position);
  scope_.slots[pattern_.edges[position].pattern.slot] = {std::nullopt, false};
}

void PartialPlan::expand(std::size_t position) {
  const PatternEdge& edge = pattern_.edges[position];
  algebra::Expand step{edge.pattern, edge.tables};
  step.is_reversed = start_of(edge) != edge.pattern.from;
  if (step.is_reversed) {
    std::swap(step.pattern.from, step.pattern.to);
    step.pattern.direction = reverse(step.pattern.direction);
  }
  const Slot end = step.pattern.to;
  const Direction direction = step.pattern.direction;
  if (edge.is_shortest() && !scope_.has(end)) {  // with a known end, the search can stop early
    AccessPath path =
        choose_access(end, pattern_.nodes.at(end).tables, pattern_, scope_, nullptr, context_);
    if (path.scanned.empty() && !path.conditions.empty() && path.rows <= 64) {
      return start(std::move(path));
    }
  }
  const bool is_closing = step.is_closing = scope_.has(end);
  step.repeats_only_loops = direction != Direction::both;
  for (std::size_t i = 0; pattern_.has_distinct_edges && i < placed_edges_.size(); ++i) {
    if (!may_share_edges(edge, pattern_.edges[placed_edges_[i]])) continue;
    const algebra::EdgePattern& other = pattern_.edges[placed_edges_[i]].pattern;
    step.distinct_from.push_back(other.slot);
    const bool arrives = (other.to == step.pattern.from && other.direction == direction) ||
                         (other.from == step.pattern.from && other.direction == reverse(direction));
    if (!arrives || other.traversal != Traversal::edge) step.repeats_only_loops = false;
  }
  if (!is_closing && edge.is_adjacency()) {
    if (context_.switches.intersect) add_intersections(position, step);
    for (const std::size_t each : pattern_.conditions_of.at(end)) {
      const auto& pair = pattern_.conditions[each].separates;
      const Slot other = !pair ? end : pair->first == end ? pair->second : pair->first;
      if (!scope_.has(other)) continue;
      step.other_than.push_back(other);
      is_condition_placed_[each] = true;
    }
  }
  emit({std::move(step)}, fan_out(edge));
  note_placed(position);
  if (!is_closing) {
    std::optional<Tables> source;
    if (edge.pattern.hops_min > 0) source = far_ends(edge.tables, direction, context_.schema);
    bind_node(end, source);
    place_conditions(end);
  }
  place_conditions(edge.pattern.slot);
}

// The ends of an edge that is already known are read from it.
void PartialPlan::place_defined_edge(std::size_t position) {
  const algebra::EdgePattern& edge = pattern_.edges[position].pattern;
  Expression has_type{.kind = Kind::any_of};
  for (const std::string& type : edge.types)
    has_type.operands.push_back(has_labels(edge.slot, {type}));
  filter(edge.types.empty() ? has_labels(edge.slot, {}) : std::move(has_type), 1);
  filter_shared_edges(position);
  note_placed(position);
  const auto bind = [&](Slot slot, Expression nodes) {
    if (scope_.has(slot)) {
      return filter(algebra::binary(Kind::in_list, slot_value(slot), std::move(nodes)), 1);
    }
    emit({algebra::Unwind{{slot, std::move(nodes)}}}, 1);
    bind_node(slot, std::nullopt);
    place_conditions(slot);
  };
  const auto only = [](const Expression& node) { return algebra::unary(Kind::list, node); };
  Expression near = algebra::unary(Kind::source, slot_value(edge.slot));
  Expression far = algebra::unary(Kind::target, slot_value(edge.slot));
  if (edge.direction == Direction::incoming) std::swap(near, far);
  if (edge.direction != Direction::both) {
    bind(edge.from, only(near));
    bind(edge.to, only(far));
    return;
  }
  bind(edge.from, choice(algebra::compare(Comparison::equal, near, far), only(near),
                         algebra::binary(Kind::list, near, far)));
  bind(edge.to,
       only(choice(algebra::compare(Comparison::equal, slot_value(edge.from), near), far, near)));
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

}  // namespace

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
