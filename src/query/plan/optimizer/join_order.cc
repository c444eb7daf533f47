// SPDX-License-Identifier: Apache-2.0
#include "query/plan/optimizer/join_order.h"

#include <bit>
#include <cmath>

#include "query/plan/optimizer/access_path.h"

namespace braid::optimizer {
namespace {

/// Beyond these, the pattern is ordered greedily.
constexpr std::size_t kMembersMax = 48;
constexpr std::size_t kStatesMax = 4096;

// Costs for each row.
constexpr double kListCost = 4;  // finding the edges of a node
constexpr double kOutputCost = 3;
constexpr double kConditionCost = 4;
constexpr double kSubqueryCost = 12;
constexpr double kSearchCost = 10;  // finding one node in a list
constexpr double kPathCost = 20;
constexpr double kMemoCost = 3;
constexpr double kKeyCost = 300;

constexpr std::uint64_t bit(std::size_t position) { return std::uint64_t{1} << position; }
constexpr std::uint64_t lowest(std::uint64_t set) { return set & (~set + 1); }
std::size_t position_of(std::uint64_t set) {
  return static_cast<std::size_t>(std::countr_zero(set));
}

}  // namespace

JoinOrder::JoinOrder(const Pattern& pattern, const Demand& demand, const Context& context)
    : pattern_(pattern), context_(context) {
  is_usable_ =
      !pattern.edges.empty() && pattern.edges.size() + pattern.nodes.size() <= kMembersMax &&
      std::none_of(pattern.edges.begin(), pattern.edges.end(), [](const PatternEdge& edge) {
        return edge.is_shortest() || !edge.needs().empty();
      });
  if (!is_usable_) return;
  for (const auto& [slot, node] : pattern.nodes) nodes_.push_back({slot, node.rows});
  for (std::size_t i = 0; i < pattern.edges.size(); ++i) add_edge(i);
  for (const Condition& condition : pattern.conditions) add_condition(condition);
  for (std::size_t i = 0; i < pattern.edges.size(); ++i) {
    for (std::size_t j = 0; j < i; ++j) {
      if (may_repeat_edge(pattern.edges[i], pattern.edges[j], pattern, context.schema))
        links_.push_back({bit(i) | bit(j)});
    }
  }
  for (const auto& [slot, conditions] : pattern.conditions_of) {
    if (!demand.is_read || demand.is_read(slot)) read_ |= set_of(slot);
  }
}

JoinOrder::Set JoinOrder::set_of(Slot slot) const {
  for (std::size_t i = 0; i < pattern_.edges.size(); ++i) {
    if (pattern_.edges[i].pattern.slot == slot) return bit(i);
  }
  for (std::size_t i = 0; i < nodes_.size(); ++i) {
    if (nodes_[i].slot == slot) return bit(pattern_.edges.size() + i);
  }
  return 0;
}

const JoinOrder::Node& JoinOrder::node_of(Set node) const {
  return nodes_[position_of(node) - edges_.size()];
}

void JoinOrder::add_edge(std::size_t position) {
  const PatternEdge& edge = pattern_.edges[position];
  const auto end_at = [&](Slot slot) {
    End end{set_of(slot), fan_out_of(edge, slot, pattern_, context_)};
    for (const std::size_t other : pattern_.nodes.at(slot).edges) {
      if (other != position && share_lists(edge, pattern_.edges[other], slot))
        end.sharing |= bit(other);
    }
    return end;
  };
  edges_.push_back({end_at(edge.pattern.from), end_at(edge.pattern.to)});
  links_.push_back({bit(position) | edges_.back()[0].node | edges_.back()[1].node});
}

void JoinOrder::add_condition(const Condition& condition) {
  Link link{0, condition.selectivity, condition.separates ? 0 : kConditionCost,
            condition.varies_with_input};
  for (const Slot slot : condition.needs) link.members |= set_of(slot);
  algebra::visit_all(condition.expression, {[&](const Operator&) { link.cost = kSubqueryCost; }});
  // The others are evaluated, or evaluated again, after the whole pattern.
  if (condition.placement != Condition::Placement::early) read_ |= link.members;
  if (condition.placement != Condition::Placement::last) links_.push_back(link);
}

JoinOrder::Set JoinOrder::connected(Set part, Set open, std::span<const Link> links) {
  for (Set before = 0; before != part;) {
    before = part;
    for (const Link& link : links) {
      if ((link.members & part) != 0) part |= link.members & open;
    }
  }
  return part;
}

std::optional<JoinOrder::Plan> JoinOrder::cheapest(const Scope& scope,
                                                   const std::vector<bool>& is_edge_placed,
                                                   bool is_detached) {
  if (!is_usable_) return std::nullopt;
  Set open = 0;
  Set known = 0;
  keyed_ = 0;
  for (std::size_t i = 0; i < edges_.size(); ++i) open |= is_edge_placed[i] ? 0 : bit(i);
  for (const Node& node : nodes_) {
    (scope.has(node.slot) ? known : open) |= set_of(node.slot);
    if (scope.has(node.slot) || is_detached || pattern_.conditions_of.at(node.slot).empty())
      continue;
    const AccessPath path = choose_access(node.slot, pattern_.nodes.at(node.slot).tables, pattern_,
                                          scope, nullptr, context_);
    if (path.rows <= 1 && !path.is_correlated && path.lookups.size() == 1 &&
        (path.lookups.front().by <= algebra::IndexLookup::By::integer_id ||
         context_.schema.is_schemaless())) {
      keyed_ |= set_of(node.slot);
    }
  }
  const Set reached = connected(known, open, std::span(links_).first(edges_.size())) & open;
  unreached_ = open & ~reached;
  const Plan plan = solve(reached, scope.all_rows(), !scope.is_repeated);
  is_usable_ = solved_.size() < kStatesMax;
  return is_usable_ ? std::optional(plan) : std::nullopt;
}

JoinOrder::Set JoinOrder::closing_edges(Set open) const {
  Set out = 0;
  for (std::size_t i = 0; i < edges_.size(); ++i) {
    if ((links_[i].members & open) == bit(i)) out |= bit(i);
  }
  return out;
}

JoinOrder::Plan JoinOrder::solve(Set open, double rows, bool may_nest_all) {
  rows = std::clamp(rows, 1e-9, 1e100);
  if (open == 0 || solved_.size() >= kStatesMax) return {0, rows};
  const std::tuple key(open, unreached_, std::ilogb(std::max(rows, 1.0)) / 2, may_nest_all);
  if (const auto known = solved_.find(key); known != solved_.end()) {
    return {known->second.cost * rows, known->second.rows * rows, known->second.first};
  }
  Plan best;
  const auto offer = [&best](Plan plan) {
    if (best.first == nullptr || plan.cost < best.cost) best = std::move(plan);
  };
  const Set closing = closing_edges(open);
  const bool must_close = closing != 0 && pattern_.edges[position_of(closing)].is_adjacency();
  if (must_close) offer(by_expanding(position_of(closing), open, rows));
  for (Set rest = must_close ? 0 : open; rest != 0;) {
    const Set linked = connected(lowest(rest), open | unreached_, links_);
    const Set part = linked & open;
    rest &= ~part;
    if ((linked & (read_ | unreached_)) == 0 && (may_nest_all || part != open)) {
      offer(by_nesting(part, open, rows));
      if (part != open) continue;
    }
    for (std::size_t i = 0; i < edges_.size(); ++i) {
      if ((part & bit(i)) != 0 && (links_[i].members & ~open) != 0)
        offer(by_expanding(i, open, rows));
    }
    for (Set keyed = part & keyed_; keyed != 0; keyed &= keyed - 1) {
      const Node& node = node_of(keyed);
      offer(complete({.lookup = node.slot}, {rows * kKeyCost, rows}, lowest(keyed), open));
    }
  }
  solved_[key] = {best.cost / rows, best.rows / rows, best.first};
  return best;
}

JoinOrder::Plan JoinOrder::complete(Step step, Plan so_far, Set defined, Set open) {
  open &= ~defined;
  for (const Link& link : links_) {
    if ((link.members & defined) == 0 || (link.members & (open | unreached_)) != 0) continue;
    if (step.nested != nullptr || (step.lookup && link.members == defined))
      continue;  // accounted for
    so_far.cost += so_far.rows * link.cost;
    so_far.rows *= link.selectivity;
  }
  Plan rest = solve(open, so_far.rows, true);
  step.next = std::move(rest.first);
  return {so_far.cost + rest.cost, rest.rows, std::make_shared<const Step>(std::move(step))};
}

JoinOrder::Plan JoinOrder::by_expanding(std::size_t edge, Set open, double rows) {
  const auto known_end = [&](std::size_t each) -> const End& {
    return edges_[each][(edges_[each][0].node & open) == 0 ? 0 : 1];
  };
  const auto degree_of = [&](const End& end) {
    return (end.sharing & ~open) != 0 ? end.fan_out.weighted : end.fan_out.mean;
  };
  const Set defined = links_[edge].members & open;
  const bool is_closing = defined == bit(edge);
  const FanOut& fan_out = known_end(edge).fan_out;
  const double degree = degree_of(known_end(edge));
  const double matches = is_closing ? fan_out.between : degree;
  if (!pattern_.edges[edge].is_adjacency()) {
    return complete({edge}, {rows * (1 + degree) * kPathCost, rows * matches}, defined, open);
  }
  if (is_closing) return complete({edge}, {rows * kSearchCost, rows * matches}, defined, open);
  const bool is_counted = defined == open && (defined & read_) == 0 &&
                          std::none_of(links_.begin(), links_.end(), [&](const Link& link) {
                            return (link.members & defined) != 0 && link.cost > 0;
                          });
  if (is_counted)
    return complete({edge}, {rows * kListCost, rows * fan_out.coverage}, defined, open);
  Plan plan =
      complete({edge}, {rows * (kListCost + degree * kOutputCost), rows * degree}, defined, open);
  // An intersection reads the shortest list, and passes on only what the closing steps will keep.
  double shortest = degree;
  double kept = 1;
  for (Set rest = closing_edges(open & ~defined) & ~closing_edges(open); rest != 0;
       rest &= rest - 1) {
    const std::size_t other = position_of(rest);
    if (!context_.switches.intersect || !pattern_.edges[other].is_adjacency()) continue;
    shortest = std::min(shortest, degree_of(known_end(other)));
    kept *= known_end(other).fan_out.between;
  }
  if (kept == 1) return plan;
  const double work = rows * (kSearchCost + std::min(degree * kOutputCost, shortest * kSearchCost));
  plan.cost =
      work + std::max(plan.cost - rows * degree * (1 - kept) * (kOutputCost + kSearchCost), 0.0);
  return plan;
}

JoinOrder::Plan JoinOrder::by_nesting(Set part, Set open, double rows) {
  Set arguments = 0;
  bool is_correlated = false;
  for (const Link& link : links_) {
    if ((link.members & part) == 0) continue;
    arguments |= link.members & ~part;
    is_correlated = is_correlated || link.is_correlated;
  }
  double runs = rows;
  if (!is_correlated && std::has_single_bit(arguments) && arguments >= bit(edges_.size())) {
    runs = std::min(rows, std::max(node_of(arguments).rows, 1.0));
  }
  const Plan inner = solve(part, runs, false);
  if (inner.first == nullptr) return {};  // the search was given up
  const double kept = std::min(inner.rows / runs, 1.0);
  const bool is_one_count = inner.cost <= runs * kListCost * 1.001;
  return complete({.nested = inner.first, .computed_fraction = runs / rows, .kept_fraction = kept},
                  {is_one_count ? rows * kListCost : inner.cost + rows * kMemoCost, rows * kept},
                  part, open);
}

}  // namespace braid::optimizer
