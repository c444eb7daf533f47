// SPDX-License-Identifier: Apache-2.0
#include "query/plan/optimizer/join_choice.h"

#include <cmath>

#include "query/plan/optimizer/label_estimates.h"

namespace braid::optimizer {
namespace {

/// Of a row that a secondary index returns and a filter then reads.
constexpr double kIndexedRowCost = 20;

/// Whether the index is probed for an equality so often that hashing its table is cheaper.
bool has_many_probes(const algebra::IndexLookup& lookup, const Scope& scope,
                     const Context& context) {
  constexpr double kProbesMin = 1024;
  constexpr double kRowsHashedPerProbe = 100;
  const auto is_correlated = [](const Expression& value) {
    return !algebra::slots_of(value).empty();
  };
  return scope.rows >= kProbesMin && std::ranges::any_of(lookup.equal, is_correlated) &&
         scope.rows * kRowsHashedPerProbe > rows_passing(lookup.table, lookup.labels, context);
}

/// Whether the equalities that the index does not use make a join cheaper.
bool has_better_keys(const AccessPath& path, const std::vector<JoinKey>& keys,
                     const Pattern& pattern, double probes) {
  const auto is_used = [&](const JoinKey& key) { return contains(path.conditions, key.condition); };
  if (std::ranges::all_of(keys, is_used)) return false;
  const double rows = pattern.nodes.at(path.slot).rows;
  double matches = rows;
  for (const JoinKey& key : keys) matches *= pattern.conditions[key.condition].selectivity;
  // Two bounds that move with the row are usually close to each other.
  const auto moves = [](const std::optional<Expression>& bound) {
    return bound && !algebra::slots_of(*bound).empty();
  };
  const algebra::IndexLookup& lookup = path.lookups.front();
  const double found = moves(lookup.low) && moves(lookup.high) ? std::sqrt(path.rows) : path.rows;
  return kBuildCost * rows + probes * kProbeCost * (1 + matches) < probes * kIndexedRowCost * found;
}

}  // namespace

SlotSet component_of(Slot node, const Pattern& pattern) {
  SlotSet out;
  for (Slots waiting{node}; !waiting.empty();) {
    const Slot slot = waiting.back();
    waiting.pop_back();
    if (!out.insert(slot).second) continue;
    for (const std::size_t position : pattern.nodes.at(slot).edges) {
      out.insert(pattern.edges[position].pattern.slot);
      waiting.push_back(pattern.edges[position].other_end(slot));
    }
  }
  return out;
}

std::vector<JoinKey> join_keys(const SlotSet& component, const Pattern& pattern, const Scope& scope,
                               const Context& context) {
  const auto uses_only = [](const Expression& value, const auto& has) {
    const SlotSet slots = algebra::slots_of(value);
    return !slots.empty() && std::ranges::all_of(slots, has);
  };
  std::vector<JoinKey> out;
  for (std::size_t i = 0; context.switches.hash_joins && i < pattern.conditions.size(); ++i) {
    const Expression& test = pattern.conditions[i].expression;
    if (pattern.conditions[i].placement == Condition::Placement::last ||
        test.kind != Expression::Kind::compare || test.comparison != datum::Comparison::equal) {
      continue;
    }
    for (std::size_t side = 0; side < 2; ++side) {
      const JoinKey key{i, &test.operands[side], &test.operands[1 - side]};
      if (uses_only(*key.left, [&](Slot slot) { return scope.has(slot); }) &&
          uses_only(*key.right, [&](Slot slot) { return component.contains(slot); })) {
        out.push_back(key);
      }
    }
  }
  return out;
}

bool prefers_join(const AccessPath& path, const Pattern& pattern, const Scope& scope,
                  const Demand& demand, const Context& context) {
  if (!scope.has_many_rows() || !pattern.nodes.contains(path.slot)) return false;
  const SlotSet component = component_of(path.slot, pattern);
  for (const PatternEdge& edge : pattern.edges) {
    // Conditions on the steps of a path can use slots that the right side of a join does not have.
    const bool has_conditions =
        edge.pattern.path || !edge.pattern.each_edge.empty() || !edge.pattern.each_node.empty();
    if (edge.is_shortest() || !edge.needs().empty() ||
        (has_conditions && component.contains(edge.pattern.slot)))
      return false;
  }
  if (!path.scanned.empty() || (!path.is_correlated && path.rows > 1)) return true;
  if (path.lookups.empty()) return false;
  const algebra::IndexLookup& lookup = path.lookups.front();
  if (lookup.by != algebra::IndexLookup::By::properties) return false;
  if (demand.is_read_only && has_many_probes(lookup, scope, context)) return true;
  // A write builds the join again after each change, and would conflict with the whole table, as it
  // does anyway for a range.
  if (!demand.is_read_only && (!lookup.equal.empty() || lookup.one_of)) return false;
  return has_better_keys(path, join_keys(component, pattern, scope, context), pattern,
                         demand.is_read_only ? scope.all_rows() : scope.rows);
}

std::optional<Slot> node_to_join(const SlotSet& component, double cost, const Pattern& pattern,
                                 const Scope& scope, const Context& context) {
  std::map<Slot, double> kept;
  for (const JoinKey& key : join_keys(component, pattern, scope, context)) {
    const Condition& condition = pattern.conditions[key.condition];
    const SlotSet slots = algebra::slots_of(*key.right);
    if (slots.size() == 1 && pattern.nodes.contains(*slots.begin()))
      kept.try_emplace(*slots.begin(), scope.all_rows()).first->second *= condition.selectivity;
  }
  std::optional<Slot> best;
  double least = cost / 2;
  for (const auto& [slot, fraction] : kept) {
    const double own = kBuildCost * pattern.nodes.at(slot).rows + fraction * cost;
    if (own < least) best = slot;
    least = std::min(least, own);
  }
  return best;
}

}  // namespace braid::optimizer
