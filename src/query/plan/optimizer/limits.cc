// SPDX-License-Identifier: Apache-2.0
#include "query/plan/optimizer/limits.h"

namespace braid::optimizer {

namespace {

bool keeps_order(const Operator& op) {
  return algebra::is<algebra::Project, algebra::Filter, algebra::Match, algebra::Apply,
                     algebra::Distinct>(op);
}

/// A sort reads its later keys only for the rows that its first key leaves in the running.
void inline_later_keys(algebra::Sort& sort, const algebra::Project& project) {
  for (std::size_t i = 1; i < sort.keys.size(); ++i) {
    Expression& key = sort.keys[i].value;
    for (const algebra::Binding& each : project.bindings) {
      if (key.kind == Expression::Kind::slot && key.slot == each.slot &&
          each.value.kind == Expression::Kind::property &&
          each.value.operands[0].kind == Expression::Kind::slot) {
        key = each.value;
      }
    }
  }
}

/// Takes the bindings that can wait from the projections at the end of these operators.
algebra::Project take_late_bindings(std::span<Operator> before) {
  SlotSet needed;
  algebra::Project late;
  for (auto op = before.rbegin(); op != before.rend(); ++op) {
    if (auto* const sort = as<algebra::Sort>(*op)) {
      const auto* const source = op + 1 == before.rend() ? nullptr : as<algebra::Project>(op[1]);
      if (source != nullptr) inline_later_keys(*sort, *source);
      algebra::add_slots(*op, needed);
      continue;
    }
    auto* const project = as<algebra::Project>(*op);
    if (project == nullptr) break;
    std::vector<algebra::Binding> early;
    for (auto each = project->bindings.rbegin(); each != project->bindings.rend(); ++each) {
      const bool stays = needed.contains(each->slot) || algebra::can_fail(each->value);
      if (stays) algebra::add_slots(each->value, needed);
      (stays ? early : late.bindings).push_back(std::move(*each));
    }
    std::reverse(early.begin(), early.end());
    project->bindings = std::move(early);
  }
  std::reverse(late.bindings.begin(), late.bindings.end());
  return late;
}

double literal_rows(const std::optional<Expression>& rows) {
  const bool is_known =
      rows && rows->kind == Expression::Kind::literal && rows->value.is(datum::Type::integer);
  return is_known ? static_cast<double>(rows->value.bits()) : 0;
}

}  // namespace

void project_after_limits(Relation& relation) {
  Relation out;
  std::size_t settled = 0;  // a binding moves only once
  for (Operator& op : relation) {
    out.push_back(std::move(op));
    if (!algebra::is<algebra::Limit>(out.back())) continue;
    out.push_back({take_late_bindings(std::span(out).subspan(settled, out.size() - 1 - settled))});
    settled = out.size();
  }
  relation = std::move(out);
  std::erase_if(relation, [](const Operator& op) {
    const auto* const project = as<algebra::Project>(op);
    return project != nullptr && project->bindings.empty();
  });
}

void use_order_of_procedure(Relation& relation) {
  // With several input rows, only the rows of each call are in order.
  auto op = std::ranges::find_if_not(relation, algebra::is<algebra::Project, algebra::Filter>);
  const auto* const call = op == relation.end() ? nullptr : as<algebra::ProcedureCall>(*op);
  if (call == nullptr || call->built_in == nullptr) return;
  SlotSet ordered;
  for (std::size_t i = 0; i < std::min(call->slots.size(), call->built_in->results.size()); ++i) {
    if (call->built_in->results[i].is_descending) ordered.insert(call->slots[i]);
  }
  const auto is_ordered = [&](const Expression& value) {
    return value.kind == Expression::Kind::slot && ordered.contains(value.slot);
  };
  for (++op; op != relation.end() && keeps_order(*op); ++op) {
    const auto* const project = as<algebra::Project>(*op);
    if (project == nullptr) continue;
    for (const algebra::Binding& each : project->bindings) {
      if (is_ordered(each.value)) ordered.insert(each.slot);
    }
  }
  auto* const sort = op == relation.end() ? nullptr : as<algebra::Sort>(*op);
  if (sort == nullptr || sort->keys.empty()) return;
  sort->is_presorted = sort->keys[0].descending && is_ordered(sort->keys[0].value);
  if (sort->is_presorted && sort->keys.size() == 1) relation.erase(op);
}

std::optional<TopRows> find_top_rows(const Relation& relation) {
  std::map<Slot, const Expression*> definitions;
  for (std::size_t at = 1; at + 1 < relation.size(); ++at) {
    const Operator& op = relation[at];
    if (const auto* const project = as<algebra::Project>(op)) {
      for (const algebra::Binding& each : project->bindings) definitions[each.slot] = &each.value;
      continue;
    }
    if (keeps_order(op)) continue;
    const auto* const sort = as<algebra::Sort>(op);
    const auto* const limit = as<algebra::Limit>(relation[at + 1]);
    if (sort == nullptr || sort->keys.empty() || limit == nullptr || !limit->count) break;
    const algebra::Sort::Key& key = sort->keys.front();
    const Expression* value = &key.value;
    while (value->kind == Expression::Kind::slot && definitions.contains(value->slot)) {
      value = definitions.at(value->slot);
    }
    const bool is_ranking =
        key.descending ? value->kind == Expression::Kind::text_score
                       : value->kind == Expression::Kind::vector_distance && !key.nulls_first;
    if (value->kind != Expression::Kind::property && !is_ranking) break;
    if (value->operands[0].kind != Expression::Kind::slot) break;
    return TopRows{
        {value->operands[0].slot, value->names[0], key.descending, key.nulls_first,
         is_ranking ? value : nullptr, literal_rows(limit->offset) + literal_rows(limit->count)},
        at};
  }
  return std::nullopt;
}

}  // namespace braid::optimizer
