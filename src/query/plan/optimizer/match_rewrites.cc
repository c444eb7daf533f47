// SPDX-License-Identifier: Apache-2.0
#include "query/plan/optimizer/match_rewrites.h"

#include <unordered_set>

#include "query/plan/optimizer/pattern.h"

namespace braid::optimizer {
namespace {

using algebra::EdgePattern;
using algebra::Match;
using algebra::Traversal;
using Kind = Expression::Kind;

/// Each branch repeats the operands before its own, so the plan grows with the square of this.
constexpr std::size_t kBranchesMax = 64;
/// There can be far more trails above this length than the estimates say.
constexpr std::uint32_t kListedHopsMax = 4;

/// The nodes and edges that a pattern defines.
SlotSet open_slots(const Match& match, const Scope& scope) {
  SlotSet out;
  for (const algebra::NodePattern& node : match.nodes) out.insert(node.slot);
  for (const EdgePattern& edge : match.edges) out.insert(edge.slot);
  std::erase_if(out, [&](Slot slot) { return scope.has(slot); });
  return out;
}

bool uses_any(const Expression& value, const SlotSet& slots) {
  return std::ranges::any_of(algebra::slots_of(value),
                             [&](Slot slot) { return slots.contains(slot); });
}

bool has_node(const Match& match, Slot slot) {
  return std::ranges::count(match.nodes, slot, &algebra::NodePattern::slot) != 0;
}

bool is_safe(const Expression& condition, const Context& context) {
  return placement_of(condition, context) == Condition::Placement::early;
}

/// Collects the largest parts of conditions that need only the input row, and can fail.
struct InputValues {
  const Scope& scope;
  std::vector<Expression> found = {};

  bool needs_only_input(const Expression& value) const {
    return std::ranges::all_of(algebra::slots_of(value),
                               [&](Slot slot) { return scope.has(slot); });
  }

  bool can_fail(const Expression& value) const {
    if (value.kind <= Kind::slot) return false;
    if (value.kind == Kind::property && value.operands[0].kind == Kind::slot)
      return !scope.find(value.operands[0].slot)->tables;
    if (value.kind != Kind::list && value.kind != Kind::compare && value.kind != Kind::is_null)
      return true;
    return std::ranges::any_of(value.operands, [&](const auto& each) { return can_fail(each); });
  }

  void add(const Expression& value) {
    if (needs_only_input(value)) {
      if (can_fail(value)) found.push_back(value);
      return;
    }
    for (const Expression& operand : value.operands) add(operand);
    if (value.relation) add(*value.relation);
    if (value.kind != Kind::in_list) return;
    const Expression& list = value.operands[1];
    if (list.kind != Kind::list && !list.value.is(datum::Type::list) && needs_only_input(list))
      found.push_back(algebra::binary(Kind::in_list, algebra::literal({}), list));
  }

  void add(const Relation& relation) {
    for (const Operator& op : relation) {
      const auto parts = algebra::parts_of(op);
      for (const Expression* value : parts.expressions) add(*value);
      for (const Relation* inner : parts.relations) add(*inner);
    }
  }
};

bool is_equality(const Expression& condition) {
  return condition.kind == Kind::compare && condition.comparison == datum::Comparison::equal;
}

/// Whether the distinct ends of a step can be found without listing its trails.
bool needs_only_ends(const EdgePattern& edge, const Match& match) {
  const auto may_share_edges = [&](const EdgePattern& other) {
    return &other != &edge &&
           (edge.types.empty() || other.types.empty() || intersects(edge.types, other.types));
  };
  const auto reads_edges = [&](const Expression& each) { return uses_any(each, {edge.slot}); };
  return std::ranges::none_of(match.edges, may_share_edges) &&
         std::ranges::none_of(match.conditions, reads_edges);
}

/// Whether all steps can be followed from either end, and to completion, without these slots.
bool can_match_without(const Match& match, const SlotSet& slots, const Context& context) {
  const auto is_independent = [&](const algebra::Binding& step) {
    return is_safe(step.value, context) && !uses_any(step.value, slots);
  };
  return std::ranges::all_of(match.edges, [&](const EdgePattern& edge) {
    const bool is_long = edge.traversal == Traversal::trails && edge.hops_max > kListedHopsMax;
    return edge.traversal != Traversal::shortest && edge.traversal != Traversal::all_shortest &&
           !edge.path && !slots.contains(edge.slot) && (!is_long || needs_only_ends(edge, match)) &&
           std::ranges::all_of(edge.each_edge, is_independent) &&
           std::ranges::all_of(edge.each_node, is_independent);
  });
}

Result<datum::Datum> distinct_elements(const datum::Datum& list, datum::Type type,
                                       datum::Budget& budget) {
  if (list.is_null()) return list;
  if (!list.is(datum::Type::list)) return datum::wrong_type("IN", "a List", list);
  BRAID_TRY(budget.step(list.elements().size()));
  std::unordered_set<std::int64_t> seen;
  datum::Datum::List elements;
  for (const datum::Datum& each : list.elements()) {
    if (each.is(type) && seen.insert(each.bits()).second) elements.push_back(each);
  }
  datum::Datum out = datum::Datum::list(std::move(elements));
  BRAID_TRY(out.charge(budget));
  return out;
}

/// The distinct nodes, or edges, of a list.
Expression elements_among(Expression list, datum::Type type) {
  auto function = std::make_shared<datum::Function>();
  function->name = type == datum::Type::node ? "distinct_nodes" : "distinct_edges";
  function->apply = [type](std::span<const datum::ColumnPointer> arguments, std::size_t rows,
                           datum::CallContext& context) -> Result<datum::Column> {
    datum::Column out;
    for (std::size_t row = 0; row < rows; ++row) {
      BRAID_ASSIGN(datum::Datum one, distinct_elements((*arguments[0])[row], type, context.budget));
      out.push_back(std::move(one));
    }
    return out;
  };
  return algebra::call(std::move(function), {std::move(list)});
}

/// The Match of a subquery that has a result exactly if that Match has one.
const Match* only_match(const Relation& relation) {
  for (std::size_t at = 1; at < relation.size(); ++at) {
    const auto* const project = as<algebra::Project>(relation[at]);
    if (project == nullptr) return nullptr;
    for (const algebra::Binding& each : project->bindings) {
      if (each.value.kind > Kind::slot && each.value.kind != Kind::path) return nullptr;
    }
  }
  return relation.empty() ? nullptr : as<Match>(relation.front());
}

class ConditionRewriter {
 public:
  ConditionRewriter(std::size_t position, const Match& match, const Scope& scope,
                    const Context& context)
      : match_(match),
        condition_(match.conditions[position]),
        open_(open_slots(match, scope)),
        scope_(scope),
        context_(context) {}

  std::vector<MatchRewrite> rewrites() && {
    if (placement_of(condition_, context_) == Condition::Placement::last) return {};
    const Switches& switches = context_.switches;
    const std::vector<Expression>& operands = condition_.operands;
    if (condition_.kind == Kind::any_of && switches.split_disjunctions) split();
    if (condition_.kind == Kind::exists && switches.start_from_subqueries) join_subquery();
    if (condition_.kind == Kind::in_list && switches.start_from_values)
      unwind(operands[0], operands[1]);
    if (is_equality(condition_) && switches.start_from_values) {
      unwind(operands[0], algebra::unary(Kind::list, operands[1]));
      unwind(operands[1], algebra::unary(Kind::list, operands[0]));
    }
    return std::move(out_);
  }

 private:
  Match without_condition() const {
    Match out = match_;
    out.conditions.erase(out.conditions.begin() + (&condition_ - match_.conditions.data()));
    return out;
  }

  /// Whether a part of it tests the input row alone, which may keep another from failing.
  bool has_guard(const Expression& test) const {
    if (test.kind != Kind::all_of && test.kind != Kind::any_of && test.kind != Kind::negation)
      return !uses_any(test, open_);
    return has_guard(test.operands);
  }
  bool has_guard(std::span<const Expression> tests) const {
    return std::ranges::any_of(tests, [this](const Expression& test) { return has_guard(test); });
  }
  bool may_fail() const { return !is_safe(condition_, context_) || algebra::can_fail(condition_); }

  void split() {
    const std::vector<Expression>& operands = condition_.operands;
    const auto restricts = [&](const Expression& operand) { return uses_any(operand, open_); };
    if (operands.empty() || operands.size() > kBranchesMax ||
        !std::ranges::all_of(operands, restricts)) {
      return;
    }
    // A branch evaluates the values of its lookups before the earlier operands.
    if (may_fail() && has_guard(std::span(operands).first(operands.size() - 1))) return;
    algebra::Union all{{}, {open_.begin(), open_.end()}};
    Match branch = without_condition();
    for (const Expression& operand : operands) {
      branch.conditions.push_back(operand);
      all.branches.push_back({{Operator{branch}}, all.slots});
      Expression is_true =
          algebra::binary(Kind::coalesce, operand, algebra::literal(datum::Datum::boolean(false)));
      branch.conditions.back() = algebra::unary(Kind::negation, std::move(is_true));
    }
    InputValues early{scope_};
    for (const Expression& condition : match_.conditions) early.add(condition);
    out_.push_back({{std::move(all)}, {}, std::move(early.found), &match_});
  }

  void unwind(const Expression& element, const Expression& list) {
    if (element.kind != Kind::slot || !open_.contains(element.slot) || uses_any(list, open_))
      return;
    for (const EdgePattern& edge : match_.edges) {
      if (edge.slot == element.slot && edge.traversal != Traversal::edge) return;
    }
    Match rest = without_condition();
    if ((may_fail() || list.kind != Kind::list) && has_guard(rest.conditions)) return;
    Expression elements = elements_among(
        list, has_node(match_, element.slot) ? datum::Type::node : datum::Type::edge);
    elements.span = condition_.span;
    out_.push_back({{algebra::Unwind{{element.slot, std::move(elements)}}}, std::move(rest)});
  }

  void join_subquery() {
    const Match* const inner = only_match(*condition_.relation);
    if (inner == nullptr || !can_match_without(*inner, open_, context_)) return;
    // They will also see rows that the outer pattern does not have.
    for (const Expression& condition : inner->conditions) {
      if (!is_safe(condition, context_)) return;
    }
    SlotSet shared = algebra::slots_of(condition_);
    std::erase_if(shared, [&](Slot slot) { return !open_.contains(slot); });
    if (shared.empty()) return;
    if (std::ranges::all_of(shared, [&](Slot slot) { return has_node(match_, slot); }))
      match_first(*inner, without_condition(), shared);
    // The subquery may have no start of its own, and connect two parts of the outer pattern.
    const auto is_single = [](const EdgePattern& edge) {
      return edge.traversal == Traversal::edge;
    };
    if (match_.edges.empty() || match_.has_distinct_edges != inner->has_distinct_edges ||
        !std::ranges::all_of(match_.edges, is_single)) {
      return;
    }
    Match both = *inner;
    Match rest = without_condition();
    std::uint32_t clauses = 0;
    for (const EdgePattern& edge : both.edges) clauses = std::max(clauses, edge.clause + 1);
    for (EdgePattern& edge : std::exchange(rest.edges, {})) {
      edge.clause += clauses;
      both.edges.push_back(std::move(edge));
    }
    match_first(std::move(both), std::move(rest), open_);
  }

  /// Lets `inner` define the `shared` slots of `rest`, with the labels and conditions on them.
  void match_first(Match inner, Match rest, const SlotSet& shared) {
    SlotSet later = open_;
    for (const Slot slot : shared) later.erase(slot);
    for (const algebra::NodePattern& node : rest.nodes) {
      if (!later.contains(node.slot)) inner.nodes.push_back(node);
    }
    for (Expression& condition : std::exchange(rest.conditions, {})) {
      const bool moves =
          is_safe(condition, context_) && !runs_subquery(condition) && !uses_any(condition, later);
      (moves ? inner : rest).conditions.push_back(std::move(condition));
    }
    algebra::Apply apply;
    apply.inner.push_back({std::move(inner)});
    apply.inner.push_back({algebra::Distinct{{shared.begin(), shared.end()}}});
    out_.push_back({{std::move(apply)}, std::move(rest)});
  }

  const Match& match_;
  const Expression& condition_;
  const SlotSet open_;
  const Scope& scope_;
  const Context& context_;
  std::vector<MatchRewrite> out_;
};

}  // namespace

std::vector<MatchRewrite> starts_from(std::size_t condition, const Match& match, const Scope& scope,
                                      const Context& context) {
  return ConditionRewriter(condition, match, scope, context).rewrites();
}

std::optional<MatchRewrite> decorrelated(const Match& match, const Scope& scope,
                                         const Context& context) {
  if (!context.switches.decorrelate || match.edges.empty()) return std::nullopt;
  SlotSet known = algebra::slots_of(Operator{match});
  std::erase_if(known, [&](Slot slot) { return !scope.has(slot); });
  if (!can_match_without(match, known, context)) return std::nullopt;
  Match right{match.nodes, match.edges, {}, match.has_distinct_edges};
  Match rest;
  for (const Expression& condition : match.conditions) {
    const bool moves = is_safe(condition, context) && !uses_any(condition, known);
    (moves ? right : rest).conditions.push_back(condition);
  }
  const auto is_start = [](const Expression& condition) {
    return is_equality(condition) || condition.kind == Kind::in_list;
  };
  if (std::ranges::none_of(right.conditions, is_start)) return std::nullopt;
  algebra::Join join;
  for (const Slot slot : known) {
    if (!has_node(match, slot)) continue;
    // A value that is not a node is an error in a pattern, but not in a join.
    if (!scope.find(slot)->tables) return std::nullopt;
    const Slot copy = context.statement.add_slot(context.statement.slot_names[slot]);
    for (algebra::NodePattern& node : right.nodes) node.slot = node.slot == slot ? copy : node.slot;
    for (EdgePattern& edge : right.edges) {
      for (Slot* end : {&edge.from, &edge.to}) *end = *end == slot ? copy : *end;
    }
    join.left_keys.push_back(algebra::slot_value(slot));
    join.right_keys.push_back(algebra::slot_value(copy));
  }
  if (join.left_keys.empty()) return std::nullopt;
  join.right.push_back({std::move(right)});
  return MatchRewrite{{std::move(join)}, std::move(rest)};
}

}  // namespace braid::optimizer
