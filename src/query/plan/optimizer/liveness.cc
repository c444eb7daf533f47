// SPDX-License-Identifier: Apache-2.0
#include "query/plan/optimizer/liveness.h"

#include "query/plan/optimizer/scope.h"

namespace braid::optimizer {
namespace {

/// What the rest of a relation makes of rows that are equal in all live slots.
struct Duplicates {
  /// One row may stand for all of them.
  bool may_collapse = false;
  /// Their number is needed.
  bool are_counted = false;
  /// The aggregate that needs it; null if the relation's own results are counted.
  algebra::Aggregate* counter = nullptr;
};

Duplicates duplicates_before(Operator& op, Duplicates after) {
  if (algebra::writes(op) || algebra::is_volatile(op)) return {};
  if (auto* const aggregate = as<algebra::Aggregate>(op)) {
    Duplicates out{true};
    for (const algebra::Aggregate::Call& call : aggregate->calls) {
      if (call.is_distinct) continue;
      if (!call.function) {
        out = {true, true, aggregate};
      } else if (!call.function->ignores_duplicates) {
        return {};
      }
    }
    return out;
  }
  if (algebra::is<algebra::Distinct>(op)) return {true};
  return algebra::is<algebra::Limit>(op) ? Duplicates{} : after;
}

/// A named path or a column of a Union that nothing reads would keep a search listing its edges.
void remove_unread(Operator& op, const SlotSet& live) {
  if (auto* const project = as<algebra::Project>(op); project && project->bindings.size() == 1) {
    const algebra::Binding& only = project->bindings.front();
    const bool is_group = only.value.function && only.value.function->name == "group_variable";
    if ((is_group || only.value.kind == Expression::Kind::path) && !live.contains(only.slot))
      project->bindings.clear();
  } else if (auto* const all = as<algebra::Union>(op)) {
    for (auto at = std::ssize(all->slots); at-- > 0;) {
      if (live.contains(all->slots.begin()[at])) continue;
      all->slots.erase(all->slots.begin() + at);
      for (auto& branch : all->branches) branch.slots.erase(branch.slots.begin() + at);
    }
  }
}

class Liveness {
 public:
  Liveness(algebra::Statement& statement, const Switches& switches)
      : statement_(statement), switches_(switches) {}

  /// `live`: the slots that are needed after the relation.
  void mark(Relation& relation, SlotSet live, Duplicates duplicates) {
    for (auto op = relation.rbegin(); op != relation.rend(); ++op) {
      if (auto* const expand = as<algebra::Expand>(*op)) collapse(*expand, duplicates, live);
      if (auto* const apply = as<algebra::Apply>(*op)) collapse(*apply, duplicates, live);
      remove_unread(*op, live);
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
      mark_nested(*op, std::move(kept), {duplicates.may_collapse && !duplicates.are_counted});
      duplicates = duplicates_before(*op, duplicates);
    }
    std::erase_if(relation, [](const Operator& op) {
      const auto* const project = as<algebra::Project>(op);
      return project != nullptr && project->bindings.empty();
    });
  }

 private:
  Slot add_count(Duplicates duplicates, SlotSet& live) {
    const Slot slot = statement_.add_slot();
    if (duplicates.counter != nullptr) duplicates.counter->weights.push_back(slot);
    if (duplicates.are_counted) live.insert(slot);
    return slot;
  }

  void collapse(algebra::Expand& expand, Duplicates duplicates, SlotSet& live) {
    using algebra::Traversal;
    algebra::EdgePattern& pattern = expand.pattern;
    const auto is_volatile = [](const auto& step) { return algebra::is_volatile(step.value); };
    expand.may_drop_duplicates = duplicates.may_collapse && !duplicates.are_counted &&
                                 std::ranges::none_of(pattern.each_edge, is_volatile) &&
                                 std::ranges::none_of(pattern.each_node, is_volatile);
    if (!duplicates.may_collapse || !switches_.factorize || live.contains(pattern.slot)) return;
    if (!expand.is_closing && live.contains(pattern.to)) return;
    if (pattern.traversal != Traversal::edge && pattern.traversal != Traversal::reachable) return;
    if (pattern.hops_min == 1 && pattern.hops_max == 1)
      expand.count_into = add_count(duplicates, live);
  }

  void collapse(algebra::Apply& apply, Duplicates duplicates, SlotSet& live) {
    using ApplyKind = algebra::Apply::Kind;
    if (!duplicates.may_collapse || !switches_.factorize || apply.kind > ApplyKind::optional)
      return;
    if (algebra::writes(apply.inner) || statement_.effect != algebra::Effect::none) return;
    for (const Slot slot : apply.defined) {
      if (slot != apply.marker && live.contains(slot)) return;
    }
    if (apply.marker) apply.inner.pop_back();
    if (apply.kind == ApplyKind::inner && !duplicates.are_counted) {
      apply.kind = ApplyKind::semi;
    } else {
      apply.count_into = add_count(duplicates, live);
    }
  }

  /// `results`: of a nested relation whose rows become those of the operator.
  void mark_nested(Operator& op, SlotSet kept, Duplicates results) {
    for (Expression* expression : algebra::parts_of(op).expressions) mark(*expression);
    if (auto* const apply = as<algebra::Apply>(op)) {
      using ApplyKind = algebra::Apply::Kind;
      if (apply->count_into) return mark(apply->inner, {}, {true, true});
      if (apply->kind <= ApplyKind::optional) return mark(apply->inner, std::move(kept), results);
      mark(apply->inner, {}, {apply->kind != ApplyKind::effect});
    } else if (auto* const join = as<algebra::Join>(op)) {
      for (const Expression& key : join->right_keys) algebra::add_slots(key, kept);
      mark(join->right, std::move(kept), results);
    } else if (auto* const both = as<algebra::Union>(op)) {
      for (algebra::Union::Branch& branch : both->branches) {
        mark(branch.relation, {branch.slots.begin(), branch.slots.end()}, results);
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
         {!has_value, expression.kind == Expression::Kind::count});
    expression.relation = std::make_shared<const Relation>(std::move(inner));
  }

  algebra::Statement& statement_;
  const Switches& switches_;
};

}  // namespace

std::vector<bool> collapsible_outputs(Relation& relation, bool is_collapsible) {
  std::vector<bool> out(relation.size());
  Duplicates duplicates{is_collapsible};
  for (std::size_t at = relation.size(); at-- > 0;) {
    out[at] = duplicates.may_collapse;
    duplicates = duplicates_before(relation[at], duplicates);
  }
  return out;
}

void mark_last_uses(algebra::Statement& statement, const Switches& switches) {
  SlotSet live;
  for (const algebra::Statement::Output& output : statement.outputs) live.insert(output.slot);
  Liveness(statement, switches).mark(statement.relation, std::move(live), {});
}

}  // namespace braid::optimizer
