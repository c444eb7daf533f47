// SPDX-License-Identifier: Apache-2.0
// Generic traversal of operators, and the properties of expressions and relations.
// Layer: plan. Threads: pure functions.
#pragma once

#include <functional>
#include <set>
#include <span>
#include <vector>

#include "query/plan/relation.h"

namespace braid::algebra {

using SlotSet = std::set<Slot>;

template <class Details>
Details* as(Operator& op) {
  return std::get_if<Details>(&op.details);
}
template <class Details>
const Details* as(const Operator& op) {
  return std::get_if<Details>(&op.details);
}
template <class... Details>
bool is(const Operator& op) {
  return (std::holds_alternative<Details>(op.details) || ...);
}

/// What an operator directly contains.
template <class ExpressionType, class RelationType>
struct Parts {
  std::vector<ExpressionType*> expressions;
  std::vector<RelationType*> relations;
  /// Those that it names outside of expressions. All of them are defined after it.
  Slots slots;
};
Parts<Expression, Relation> parts_of(Operator& op);
Parts<const Expression, const Relation> parts_of(const Operator& op);

/// Adds every slot that is used or defined, at any depth.
void add_slots(const Expression& expression, SlotSet& out);
void add_slots(const Operator& op, SlotSet& out);
void add_slots(const Relation& relation, SlotSet& out);
template <class T>
SlotSet slots_of(const T& part) {
  SlotSet out;
  add_slots(part, out);
  return out;
}

/// Either function may be empty.
struct Visitor {
  std::function<void(const Operator&)> on_operator = {};
  std::function<void(const Expression&)> on_expression = {};
};
/// Visits every operator and expression, at any depth.
void visit_all(const Relation& relation, const Visitor& visitor);
void visit_all(const Operator& op, const Visitor& visitor);
void visit_all(const Expression& expression, const Visitor& visitor);

/// Those that a Scan, IndexLookup or Expand reads.
std::span<const TableId> tables_of(const Operator& op);
Direction reverse(Direction direction);

/// Whether a function in it can fail.
bool can_fail(const Expression& expression);
bool can_fail(const Relation& relation);
/// Whether the values of a row can make the condition fail, also by their types.
bool can_fail_on_a_row(const Expression& condition);
bool is_volatile(const Expression& expression);
bool is_volatile(const Operator& op);

/// The greatest of any call in it, at any depth.
Effect effect_of(const Operator& op);
bool writes(const Operator& op);
bool writes(const Relation& relation);
/// Whether a Limit among these operators, or one after them, can end their input early.
bool is_limited(std::span<const Operator> rest, bool is_limited_after = false);

}  // namespace braid::algebra
