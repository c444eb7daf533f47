// SPDX-License-Identifier: Apache-2.0
#include "query/plan/analysis.h"

#include <algorithm>

namespace braid::algebra {
namespace {

/// Fills Parts for a const or mutable operator.
template <class Out>
class PartCollector {
 public:
  template <class Op>
  Out collect(Op& op) && {
    graph_reads(op);
    relational(op);
    changes(op);
    return std::move(out_);
  }

 private:
  void one(auto& expression) { out_.expressions.push_back(&expression); }
  void all(auto& expressions) {
    for (auto& expression : expressions) one(expression);
  }
  void optional(auto& expression) {
    if (expression) one(*expression);
  }
  void slots(const Slots& more) { out_.slots.insert(out_.slots.end(), more.begin(), more.end()); }
  void bindings(auto& list) {
    for (auto& binding : list) {
      one(binding.value);
      out_.slots.push_back(binding.slot);
    }
  }
  void edge(auto& pattern) {
    slots({pattern.slot, pattern.from, pattern.to});
    bindings(pattern.each_edge);
    bindings(pattern.each_node);
    if (!pattern.path) return;
    auto& path = *pattern.path;
    for (auto& segment : path.segments) {
      slots(segment.slots);
      if (&segment != &path.segments.back()) slots({segment.junction});
      all(segment.conditions);
      all(segment.junction_conditions);
    }
    optional(path.count);
    all(path.conditions);
    all(path.bounds);
    all(path.end_conditions);
  }

  void graph_reads(auto& op) {
    if (auto* match = as<Match>(op)) {
      for (const NodePattern& node : match->nodes) out_.slots.push_back(node.slot);
      for (auto& pattern : match->edges) edge(pattern);
      all(match->conditions);
    } else if (auto* dynamic = as<DynamicMatch>(op)) {
      slots(dynamic->inputs);
      slots(parts_of(dynamic->incomplete.front()).slots);
    } else if (auto* scan = as<Scan>(op)) {
      slots({scan->slot});
    } else if (auto* lookup = as<IndexLookup>(op)) {
      slots({lookup->slot});
      all(lookup->equal);
      for (auto* bound : {&lookup->one_of, &lookup->low, &lookup->high, &lookup->prefix}) {
        optional(*bound);
      }
    } else if (auto* expand = as<Expand>(op)) {
      edge(expand->pattern);
      slots(expand->distinct_from);
      slots(expand->other_than);
      for (const Expand::Neighbors& set : expand->within) slots({set.of});
      if (expand->count_into) slots({*expand->count_into});
    }
  }

  void relational(auto& op) {
    if (auto* filter = as<Filter>(op)) {
      all(filter->conditions);
    } else if (auto* project = as<Project>(op)) {
      bindings(project->bindings);
    } else if (auto* unwind = as<Unwind>(op)) {
      one(unwind->list.value);
      slots({unwind->list.slot});
    } else if (auto* join = as<Join>(op)) {
      out_.relations = {&join->right};
      all(join->left_keys);
      all(join->right_keys);
    } else if (auto* apply = as<Apply>(op)) {
      out_.relations = {&apply->inner};
      if (apply->count_into) slots({*apply->count_into});
      if (apply->marker) slots({*apply->marker});
    } else if (auto* both = as<Union>(op)) {
      for (auto& branch : both->branches) {
        out_.relations.push_back(&branch.relation);
        slots(branch.slots);
      }
      slots(both->slots);
    } else if (auto* aggregate = as<Aggregate>(op)) {
      bindings(aggregate->keys);
      for (auto& each : aggregate->calls) {
        all(each.arguments);
        slots({each.slot});
      }
      slots(aggregate->weights);
    } else if (auto* distinct = as<Distinct>(op)) {
      slots(distinct->slots);
    } else if (auto* sort = as<Sort>(op)) {
      for (auto& key : sort->keys) one(key.value);
    } else if (auto* limit = as<Limit>(op)) {
      optional(limit->offset);
      optional(limit->count);
    } else if (auto* procedure = as<ProcedureCall>(op)) {
      all(procedure->arguments);
      slots(procedure->slots);
    }
  }

  void changes(auto& op) {
    if (auto* create = as<Create>(op)) {
      for (auto& element : create->elements) {
        optional(element.properties);
        optional(element.dynamic_labels);
        slots({element.slot});
        if (element.is_edge) slots({element.source, element.target});
      }
    } else if (auto* update = as<Update>(op)) {
      for (auto& item : update->items) {
        one(item.target);
        one(item.value);
      }
    } else if (auto* removal = as<Delete>(op)) {
      all(removal->targets);
    } else if (auto* merge = as<Merge>(op)) {
      out_.relations = {&merge->match, &merge->on_create, &merge->on_match};
    }
  }

  Out out_;
};

using FunctionFlag = bool datum::Function::*;
bool has_call(const Relation& relation, FunctionFlag flag);

bool has_call(const Expression& expression, FunctionFlag flag) {
  if (expression.function && *expression.function.*flag) return true;
  // It can fail, and is volatile because that depends on the earlier rows.
  if (expression.kind == Expression::Kind::one_type_per_id) return true;
  // It can fail, and reads tables that the plan does not name, as a procedure does.
  if (expression.kind == Expression::Kind::one_row_per_id) return true;
  for (const Expression& operand : expression.operands) {
    if (has_call(operand, flag)) return true;
  }
  return expression.relation && has_call(*expression.relation, flag);
}

bool has_call(const Operator& op, FunctionFlag flag) {
  if (is<ProcedureCall, DynamicMatch>(op)) return true;
  if (const auto* aggregate = as<Aggregate>(op)) {
    for (const Aggregate::Call& each : aggregate->calls) {
      if (each.built_in != nullptr || (each.function && flag == &datum::Function::can_fail))
        return true;
    }
  }
  const auto parts = parts_of(op);
  const auto has = [flag](const auto* part) { return has_call(*part, flag); };
  return std::any_of(parts.expressions.begin(), parts.expressions.end(), has) ||
         std::any_of(parts.relations.begin(), parts.relations.end(), has);
}

bool has_call(const Relation& relation, FunctionFlag flag) {
  return std::any_of(relation.begin(), relation.end(),
                     [flag](const Operator& op) { return has_call(op, flag); });
}

/// Whether an expression over dynamically typed values can fail for some rows and not for others.
bool fails_for_some_rows(const Expression& expression) {
  if (slots_of(expression).empty()) return false;
  if (expression.function && expression.function->can_fail) return true;
  if (expression.kind == Expression::Kind::recheck) return true;
  if (expression.relation) return can_fail(*expression.relation);
  using Kind = Expression::Kind;
  const Kind kind = expression.kind;
  if (kind == Kind::subscript || (kind >= Kind::comprehension && kind <= Kind::reduce)) return true;
  const bool checks_operand_types = kind == Kind::property || kind == Kind::negation ||
                                    kind == Kind::all_of || kind == Kind::any_of;
  for (const Expression& operand : expression.operands) {
    if (checks_operand_types && operand.kind == Kind::property) return true;
    if (fails_for_some_rows(operand)) return true;
  }
  return kind == Kind::in_list && expression.operands[1].kind == Kind::property;
}

}  // namespace

Parts<Expression, Relation> parts_of(Operator& op) {
  return PartCollector<Parts<Expression, Relation>>().collect(op);
}

Parts<const Expression, const Relation> parts_of(const Operator& op) {
  return PartCollector<Parts<const Expression, const Relation>>().collect(op);
}

void add_slots(const Expression& expression, SlotSet& out) {
  using Kind = Expression::Kind;
  const Kind kind = expression.kind;
  if (kind == Kind::slot || kind == Kind::collect || kind == Kind::scalar) {
    out.insert(expression.slot);
  }
  for (const Expression& operand : expression.operands) add_slots(operand, out);
  if (expression.relation) add_slots(*expression.relation, out);
}

void add_slots(const Operator& op, SlotSet& out) {
  const auto parts = parts_of(op);
  out.insert(parts.slots.begin(), parts.slots.end());
  for (const Expression* expression : parts.expressions) add_slots(*expression, out);
  for (const Relation* inner : parts.relations) add_slots(*inner, out);
}

void add_slots(const Relation& relation, SlotSet& out) {
  for (const Operator& op : relation) add_slots(op, out);
}

bool can_fail(const Expression& expression) {
  return has_call(expression, &datum::Function::can_fail);
}
bool can_fail(const Relation& relation) { return has_call(relation, &datum::Function::can_fail); }
bool can_fail_on_a_row(const Expression& condition) {
  return condition.kind == Expression::Kind::property || fails_for_some_rows(condition);
}
bool is_volatile(const Expression& expression) {
  return has_call(expression, &datum::Function::is_volatile);
}
bool is_volatile(const Operator& op) { return has_call(op, &datum::Function::is_volatile); }

void visit_all(const Relation& relation, const Visitor& visitor) {
  for (const Operator& op : relation) visit_all(op, visitor);
}

void visit_all(const Operator& op, const Visitor& visitor) {
  if (visitor.on_operator) visitor.on_operator(op);
  if (const auto* dynamic = as<DynamicMatch>(op)) visit_all(dynamic->incomplete, visitor);
  const auto parts = parts_of(op);
  for (const Expression* expression : parts.expressions) visit_all(*expression, visitor);
  for (const Relation* inner : parts.relations) visit_all(*inner, visitor);
}

void visit_all(const Expression& expression, const Visitor& visitor) {
  if (visitor.on_expression) visitor.on_expression(expression);
  for (const Expression& operand : expression.operands) visit_all(operand, visitor);
  if (expression.relation) visit_all(*expression.relation, visitor);
}

std::span<const TableId> tables_of(const Operator& op) {
  if (const auto* scan = as<Scan>(op)) return scan->tables;
  if (const auto* expand = as<Expand>(op)) return expand->tables;
  if (const auto* lookup = as<IndexLookup>(op)) return {&lookup->table, 1};
  return {};
}

Direction reverse(Direction direction) {
  if (direction == Direction::both) return direction;
  return direction == Direction::outgoing ? Direction::incoming : Direction::outgoing;
}

Effect effect_of(const Operator& op) {
  Effect greatest = Effect::none;
  const auto add = [&greatest](const ProcedureSignature* called) {
    if (called != nullptr) greatest = std::max(greatest, called->effect);
  };
  visit_all(op, {[&](const Operator& each) {
              if (const auto* const call = as<ProcedureCall>(each)) add(call->built_in);
              if (const auto* const aggregate = as<Aggregate>(each)) {
                for (const Aggregate::Call& call : aggregate->calls) add(call.built_in);
              }
            }});
  return greatest;
}

bool writes(const Operator& op) {
  if (const auto* call = as<ProcedureCall>(op))
    return call->built_in != nullptr && call->built_in->writes;
  if (const auto* apply = as<Apply>(op)) return writes(apply->inner);
  if (const auto* both = as<Union>(op)) {
    for (const Union::Branch& branch : both->branches) {
      if (writes(branch.relation)) return true;
    }
  }
  return is<Create, Update, Delete, Merge>(op);
}

bool writes(const Relation& relation) {
  return std::any_of(relation.begin(), relation.end(),
                     [](const Operator& op) { return writes(op); });
}

bool is_limited(std::span<const Operator> rest, bool is_limited_after) {
  constexpr std::size_t kOperatorsMax = 64;
  for (const Operator& op : rest.first(std::min(rest.size(), kOperatorsMax))) {
    if (const auto* const sort = as<Sort>(op)) return sort->is_presorted;
    if (is<Aggregate, Limit>(op)) return is<Limit>(op);
  }
  return is_limited_after;
}

}  // namespace braid::algebra
