// SPDX-License-Identifier: Apache-2.0
#include "query/lang/cypher/id_guards.h"

#include <algorithm>
#include <cstdint>
#include <map>
#include <memory>
#include <utility>

#include "query/lang/cypher/lowerer.h"
#include "query/plan/analysis.h"

namespace braid::cypher {
namespace {

class IdGuards {
 public:
  IdGuards(algebra::Statement& statement, const schema::Schema& schema)
      : statement_(statement), schema_(schema) {}

  /// Covers the operators before `end`.
  void guard(Relation& relation, std::size_t end) {
    Relation out;
    algebra::Project waiting;
    for (std::size_t at = 0; at < relation.size(); ++at) {
      algebra::Operator& op = relation[at];
      // The check of an integer id needs no other rows. It waits only so that the optimizer can
      // plan these operators together.
      if (statement_.has_integer_ids && !waiting.bindings.empty() &&
          !algebra::is<algebra::Match, algebra::Filter>(op))
        emit(out, std::exchange(waiting, {}));
      if (!waiting.bindings.empty() &&
          (algebra::writes(op) ||
           algebra::is<algebra::Aggregate, algebra::Distinct, algebra::Limit>(op))) {
        // A limit would stop reading after the first type. This sort only waits for all rows.
        const algebra::Sort::Key constant{algebra::slot_value(waiting.bindings[0].slot)};
        emit(out, std::exchange(waiting, {}));
        if (algebra::is<algebra::Limit, algebra::Distinct>(op))
          emit(out, algebra::Sort{{constant}});
      }
      if (at < end) guard(op, waiting);
      out.push_back(std::move(op));
    }
    if (!waiting.bindings.empty()) emit(out, std::move(waiting));
    relation = std::move(out);
  }

 private:
  using Kind = Expression::Kind;
  /// What it means for a row if an expression is true.
  enum class Effect : std::uint8_t { selects, rejects, unknown };

  void guard(algebra::Operator& op, algebra::Project& waiting) {
    if (auto* const merge = algebra::as<algebra::Merge>(op)) {
      // Its pattern selects by the properties that it would create.
      guard(merge->on_create, merge->on_create.size());
      guard(merge->on_match, merge->on_match.size());
      return;
    }
    if (auto* const match = algebra::as<algebra::Match>(op)) return guard(*match, waiting);
    if (auto* const dynamic = algebra::as<algebra::DynamicMatch>(op))
      return guard(dynamic->incomplete.front(), waiting);
    note_ids(op);
    const auto parts = algebra::parts_of(op);
    for (Expression* value : parts.expressions)
      guard(*value, algebra::is<algebra::Filter>(op) ? Effect::selects : Effect::unknown, waiting);
    for (Relation* inner : parts.relations) guard(*inner, inner->size());
  }

  void guard(algebra::Match& match, algebra::Project& waiting) {
    for (const algebra::NodePattern& node : match.nodes) {
      if (has_one_table(schema_, node)) of_one_table_.insert(node.slot);
    }
    for (algebra::EdgePattern& edge : match.edges) {
      if (has_one_table(schema_, edge)) of_one_table_.insert(edge.slot);
      for (auto* const steps : {&edge.each_edge, &edge.each_node}) {
        for (algebra::Binding& step : *steps) guard(step.value, Effect::unknown, waiting);
      }
      if (!edge.path) continue;
      for (Expression& test : edge.path->conditions) guard(test, Effect::unknown, waiting);
      for (algebra::PathSegment& segment : edge.path->segments) {
        for (auto* const tests : {&segment.conditions, &segment.junction_conditions}) {
          for (Expression& test : *tests) guard(test, Effect::unknown, waiting);
        }
      }
    }
    for (Expression& condition : match.conditions) guard(condition, Effect::selects, waiting);
  }

  /// Follows ids through WITH.
  void note_ids(const algebra::Operator& op) {
    if (const auto* const project = algebra::as<algebra::Project>(op)) {
      for (const algebra::Binding& each : project->bindings) note_id(each.slot, each.value);
    }
    const auto* const aggregate = algebra::as<algebra::Aggregate>(op);
    if (aggregate == nullptr) return;
    std::map<Slot, Slot> renamed;
    for (const algebra::Binding& key : aggregate->keys) {
      if (key.value.kind == Kind::slot) renamed[key.value.slot] = key.slot;
    }
    for (const algebra::Binding& key : aggregate->keys) {
      const Expression* const owner = owner_of(key.value);
      if (owner != nullptr && owner->kind == Kind::slot && renamed.contains(owner->slot))
        owners_[key.slot] = algebra::slot_value(renamed[owner->slot]);
    }
  }
  void note_id(Slot slot, const Expression& value) {
    if (const Expression* const owner = owner_of(value)) owners_[slot] = *owner;
  }

  /// The node or relationship whose id the value is, possibly converted; otherwise nullptr.
  const Expression* owner_of(const Expression& value) const {
    if (value.kind == Kind::slot) {
      const auto found = owners_.find(value.slot);
      return found == owners_.end() ? nullptr : &found->second;
    }
    if (value.kind == Kind::integer_id) return value.operands.data();
    if (value.kind == Kind::row_id)
      return is_of_one_table(value.operands[0]) ? nullptr : value.operands.data();
    const bool converts = value.function != nullptr && value.function->name.starts_with("to");
    return converts || value.kind == Kind::coalesce ? owner_of(value.operands[0]) : nullptr;
  }

  bool is_of_one_table(const Expression& owner) const {
    return owner.kind == Kind::slot && of_one_table_.contains(owner.slot);
  }

  Expression check_of(const Expression& owner, const Expression& wanted) const {
    if (statement_.has_integer_ids) {
      return algebra::binary(Kind::one_row_per_id, owner,
                             algebra::literal(datum::Datum::boolean(is_of_one_table(owner))));
    }
    // Ids that come from different rows are different requests.
    Expression check = algebra::unary(Kind::one_type_per_id, owner);
    for (const Slot slot : algebra::slots_of(wanted))
      check.operands.push_back(algebra::slot_value(slot));
    return check;
  }

  static Effect effect_of_operand(Kind kind, std::size_t position, Effect effect) {
    if (kind == Kind::all_of || kind == Kind::any_of) return effect;
    const bool is_test = position == 1;
    if (is_test && (kind == Kind::let || kind == Kind::for_any || kind == Kind::for_single))
      return effect;
    if (effect == Effect::unknown ||
        (kind != Kind::negation && !(is_test && kind == Kind::for_none)))
      return Effect::unknown;
    return effect == Effect::selects ? Effect::rejects : Effect::selects;
  }

  void guard(Expression& value, Effect effect, algebra::Project& waiting) {
    const Kind kind = value.kind;
    if (value.relation) {
      Relation inner = *value.relation;
      guard(inner, inner.size());
      value.relation = std::make_shared<const Relation>(std::move(inner));
    }
    if (kind == Kind::let || (kind >= Kind::comprehension && kind <= Kind::reduce))
      local_.insert(value.slot);
    if (kind == Kind::let) note_id(value.slot, value.operands[0]);
    for (std::size_t i = 0; i < value.operands.size(); ++i)
      guard(value.operands[i], effect_of_operand(kind, i, effect), waiting);
    if (kind == Kind::in_list ||
        (kind == Kind::compare && value.comparison <= datum::Comparison::not_equal)) {
      guard_test(value, effect, waiting);
    }
  }

  void guard_test(Expression& test, Effect effect, algebra::Project& waiting) {
    if (std::ranges::count(test.operands, Kind::integer_id, &Expression::kind) == 2) {
      // This asks whether two rows are the same, which their element ids tell exactly.
      for (Expression& side : test.operands) side.kind = Kind::element_id;
      return;
    }
    const bool is_equality = test.comparison == datum::Comparison::equal;
    if (is_equality == (effect == Effect::rejects)) return;
    Expression in_place{.kind = Kind::all_of};
    for (const std::size_t side : {0U, 1U}) {
      const Expression* const owner = owner_of(test.operands[side]);
      if (owner == nullptr) continue;
      Expression check = check_of(*owner, test.operands[1 - side]);
      check.span = test.operands[side].span;
      const bool is_local = std::ranges::any_of(
          algebra::slots_of(*owner), [this](Slot slot) { return local_.contains(slot); });
      if (effect != Effect::unknown && !is_local) {
        waiting.bindings.push_back({statement_.add_slot(), std::move(check)});
      } else if (is_equality) {
        in_place.operands.push_back(std::move(check));
      }
    }
    if (in_place.operands.empty()) return;
    const Slot result = statement_.add_slot();
    Expression checked =
        algebra::binary(Kind::choice, algebra::slot_value(result), std::move(in_place));
    checked.operands.push_back(algebra::slot_value(result));
    test = let(result, std::move(test), std::move(checked));
  }

  algebra::Statement& statement_;
  const schema::Schema& schema_;
  algebra::SlotSet of_one_table_;
  /// Defined inside an expression.
  algebra::SlotSet local_;
  /// For the slots that hold an id.
  std::map<Slot, Expression> owners_;
};

}  // namespace

void guard_ids(algebra::Statement& statement, const schema::Schema& schema) {
  std::size_t end = statement.relation.size();
  while (!algebra::writes(statement.relation[end - 1])) --end;
  IdGuards(statement, schema).guard(statement.relation, end);
}

void guard_integer_ids(algebra::Statement& statement, const schema::Schema& schema) {
  IdGuards(statement, schema).guard(statement.relation, statement.relation.size());
}

}  // namespace braid::cypher
