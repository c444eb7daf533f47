// SPDX-License-Identifier: Apache-2.0
#include "optimizer/liveness.h"

#include "optimizer/scope.h"

namespace braid::optimizer {
namespace {

/// What the rest of a relation makes of rows that are equal in all live slots.
struct Duplicates {
  /// One row may stand for all of them.
  bool may_collapse = false;
  /// If set, this aggregate must be told how many they were.
  algebra::Aggregate* counter = nullptr;
};

Duplicates duplicates_before(Operator& op, Duplicates after) {
  if (algebra::writes(op) || algebra::is_volatile(op)) return {};
  if (auto* const aggregate = as<algebra::Aggregate>(op)) {
    Duplicates out{true};
    for (const algebra::Aggregate::Call& call : aggregate->calls) {
      if (call.is_distinct) continue;
      if (!call.function) {
        out.counter = aggregate;
      } else if (!call.function->ignores_duplicates) {
        return {};
      }
    }
    return out;
  }
  if (algebra::is<algebra::Distinct>(op)) return {true};
  return algebra::is<algebra::Limit>(op) ? Duplicates{} : after;
}

class Liveness {
 public:
  explicit Liveness(algebra::Statement& statement) : statement_(statement) {}

  /// `live`: the slots that are needed after the relation.
  void mark(Relation& relation, SlotSet live, Duplicates duplicates) {
    for (auto op = relation.rbegin(); op != relation.rend(); ++op) {
      if (auto* const expand = as<algebra::Expand>(*op)) collapse(*expand, duplicates, live);
      const SlotSet mentioned = algebra::slots_of(*op);
      SlotSet kept;
      op->dropped.clear();
      for (const Slot slot : mentioned) {
        if (live.insert(slot).second) {
          op->dropped.push_back(slot);
        } else {
          kept.insert(slot);
        }
      }
      mark_nested(*op, std::move(kept));
      duplicates = duplicates_before(*op, duplicates);
    }
  }

 private:
  void collapse(algebra::Expand& expand, Duplicates duplicates, SlotSet& live) {
    expand.may_drop_duplicates = duplicates.may_collapse && duplicates.counter == nullptr;
    if (!duplicates.may_collapse || expand.is_closing || live.contains(expand.pattern.to) ||
        live.contains(expand.pattern.slot)) {
      return;
    }
    const algebra::EdgePattern& pattern = expand.pattern;
    const bool is_path = pattern.traversal != algebra::Traversal::edge &&
                         pattern.traversal != algebra::Traversal::reachable;
    if (is_path || pattern.hops_min != 1 || pattern.hops_max != 1) return;
    expand.count_into = statement_.add_slot();
    if (duplicates.counter == nullptr) return;
    duplicates.counter->weights.push_back(*expand.count_into);
    live.insert(*expand.count_into);
  }

  void mark_nested(Operator& op, SlotSet kept) {
    for (Expression* expression : algebra::parts_of(op).expressions) mark(*expression);
    if (auto* const apply = as<algebra::Apply>(op)) {
      using ApplyKind = algebra::Apply::Kind;
      if (apply->kind != ApplyKind::inner && apply->kind != ApplyKind::optional) kept.clear();
      mark(apply->inner, std::move(kept),
           {apply->kind == ApplyKind::semi || apply->kind == ApplyKind::anti});
    } else if (auto* const join = as<algebra::Join>(op)) {
      for (const Expression& key : join->right_keys) algebra::add_slots(key, kept);
      mark(join->right, std::move(kept), {});
    } else if (auto* const both = as<algebra::Union>(op)) {
      for (algebra::Union::Branch& branch : both->branches) {
        mark(branch.relation, {branch.slots.begin(), branch.slots.end()}, {});
      }
    } else if (auto* const merge = as<algebra::Merge>(op)) {
      mark(merge->on_create, kept, {});
      mark(merge->on_match, kept, {});
      algebra::add_slots(merge->on_match, kept);
      mark(merge->match, std::move(kept), {});
    }
  }

  void mark(Expression& expression) {
    for (Expression& operand : expression.operands) mark(operand);
    if (!expression.relation) return;
    Relation inner = *expression.relation;
    const bool has_value = expression.kind > Expression::Kind::count;
    mark(inner, has_value ? SlotSet{expression.slot} : SlotSet{},
         {expression.kind == Expression::Kind::exists});
    expression.relation = std::make_shared<const Relation>(std::move(inner));
  }

  algebra::Statement& statement_;
};

}  // namespace

void mark_last_uses(algebra::Statement& statement) {
  SlotSet live;
  for (const algebra::Statement::Output& output : statement.outputs) live.insert(output.slot);
  Liveness(statement).mark(statement.relation, std::move(live), {});
}

}  // namespace braid::optimizer
