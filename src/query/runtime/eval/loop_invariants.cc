// SPDX-License-Identifier: Apache-2.0
#include "query/runtime/eval/loop_invariants.h"

#include <algorithm>

namespace braid::runtime {
namespace {

void add_variables_of(const algebra::Expression& expression, Slots& out) {
  using enum algebra::Expression::Kind;
  const auto kind = expression.kind;
  if (kind == let || (kind >= comprehension && kind <= reduce)) out.push_back(expression.slot);
  if (kind == reduce) out.push_back(expression.accumulator);
}

}  // namespace

void LoopInvariants::Body::find_invariants(const Expression& part, Slots variables) {
  if (part.kind <= Expression::Kind::slot) return;
  ExpressionInputs used(part);
  if (used.is_pure && std::ranges::find_first_of(used.slots, variables) == used.slots.end()) {
    invariants.emplace_back(&part, std::move(used));
    return;
  }
  add_variables_of(part, variables);
  for (const Expression& operand : part.operands) find_invariants(operand, variables);
}

const LoopInvariants::Body& LoopInvariants::body_of(const Expression& loop) {
  if (const auto known = bodies_.find(&loop); known != bodies_.end()) return known->second;
  const auto parts =
      std::span(loop.operands).subspan(loop.kind == Expression::Kind::reduce ? 2 : 1);
  Body& body = bodies_.emplace(&loop, Body{ExpressionInputs(parts)}).first->second;
  if (!is_on_) return body;
  Slots variables;
  add_variables_of(loop, variables);
  for (const Expression& part : parts) body.find_invariants(part, variables);
  return body;
}

LoopInvariants::Scope::Scope(LoopInvariants& owner, const Expression& loop, const Batch& batch)
    : owner_(owner), slot_(owner.next_slot_++) {
  const Body& body = owner.body_of(loop);
  rows_ = body.inputs.columns_of(batch);
  const auto is_constant = [&](Slot slot) { return batch.column(slot)->is_constant(); };
  for (const auto& [part, inputs] : body.invariants) {
    // An enclosing loop keeps an invariant that both have.
    const auto [at, is_new] = owner.active_.try_emplace(part, Values{slot_, &inputs});
    if (!is_new || batch.size == 1 || std::ranges::all_of(inputs.slots, is_constant)) continue;
    at->second.known.resize(batch.size);
    at->second.is_known.resize(batch.size);
    if (!rows_.has(slot_)) rows_.set(slot_, Column::sequence(Type::integer, 0, batch.size));
  }
}

LoopInvariants::Scope::~Scope() {
  std::erase_if(owner_.active_, [this](const auto& entry) { return entry.second.slot == slot_; });
  --owner_.next_slot_;
}

Result<ColumnPointer> LoopInvariants::evaluate(const Expression& expression, const Batch& batch,
                                               const Compute& compute) {
  Values& values = active_.at(&expression);
  if (values.known.empty()) {
    if (values.last != nullptr) return values.last;
    BRAID_ASSIGN(const ColumnPointer one, compute(values.inputs->columns_of(batch).row(0)));
    return values.last = datum::share(Column::constant((*one)[0]));
  }
  const ColumnPointer& rows = batch.column(values.slot);
  if (rows == values.last_rows) return values.last;
  const Selection outer(rows->bits().begin(), rows->bits().end());
  Selection firsts;
  for (std::uint32_t row = 0; row < outer.size(); ++row) {
    if (!values.is_known[outer[row]] && (row == 0 || outer[row] != outer[row - 1]))
      firsts.push_back(row);
  }
  if (!firsts.empty()) {
    BRAID_ASSIGN(const ColumnPointer computed,
                 compute(values.inputs->columns_of(batch).gather(firsts)));
    for (std::size_t i = 0; i < firsts.size(); ++i) {
      values.known[outer[firsts[i]]] = (*computed)[i];
      values.is_known[outer[firsts[i]]] = true;
    }
  }
  Column out;
  out.reserve(outer.size());
  for (const std::uint32_t row : outer) out.push_back(values.known[row]);
  values.last_rows = rows;
  return values.last = datum::share(std::move(out));
}

}  // namespace braid::runtime
