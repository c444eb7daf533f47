// SPDX-License-Identifier: Apache-2.0
#include "query/plan/batch_parts.h"

#include <algorithm>
#include <iterator>
#include <span>
#include <utility>

#include "query/plan/external_calls.h"

namespace braid::algebra {
namespace {

using OperatorSpan = std::span<const Operator>;

/// The slots that both use, where `later` also uses `outputs`.
Slots slots_shared_by(OperatorSpan earlier, OperatorSpan later, const Slots& outputs) {
  SlotSet before;
  SlotSet after(outputs.begin(), outputs.end());
  for (const Operator& op : earlier) add_slots(op, before);
  for (const Operator& op : later) add_slots(op, after);
  Slots shared;
  std::ranges::set_intersection(before, after, std::back_inserter(shared));
  return shared;
}

Statement batch_part(const Statement& whole, const Slots& inputs, OperatorSpan operators,
                     const Slots& outputs) {
  Statement part;
  part.slot_names = whole.slot_names;
  part.parameters = whole.parameters;
  part.may_skip_errors = whole.may_skip_errors;
  part.has_integer_ids = whole.has_integer_ids;
  part.effect = whole.effect;
  ProcedureCall source = external_call(External::passed_rows);
  source.slots = inputs;
  part.relation.push_back({std::move(source)});
  part.relation.insert(part.relation.end(), operators.begin(), operators.end());
  for (const Slot slot : outputs) part.outputs.push_back({whole.slot_names[slot], slot});
  return part;
}

/// The optimizer may drop the rows of a statement that has no outputs.
void add_batch_output(Statement& part, Expression value) {
  const Slot slot = part.add_slot();
  part.relation.push_back({Project{{Binding{slot, std::move(value)}}}});
  part.outputs.push_back({{}, slot});
}

}  // namespace

const Slots& inputs_of(const Statement& part) {
  return as<ProcedureCall>(part.relation.front())->slots;
}

Slots outputs_of(const Statement& part) {
  Slots slots;
  for (const Statement::Output& output : part.outputs) slots.push_back(output.slot);
  return slots;
}

BatchParts split_into_batches(const Statement& statement) {
  const OperatorSpan all = statement.relation;
  const auto live_at = [&](std::size_t at) {
    return slots_shared_by(all.first(at), all.subspan(at), outputs_of(statement));
  };
  BatchParts parts;
  std::size_t first = 0;
  std::size_t begin = 0;
  for (std::size_t end = 0; end < all.size(); ++end) {
    if (is_external(all[end], External::batches_begin)) begin = end;
    if (!is_external(all[end], External::batches_end)) continue;
    BatchedCall& call = parts.calls.emplace_back();
    const ProcedureCall& opening = *as<ProcedureCall>(all[begin]);
    call.span = opening.span;
    call.status = as<ProcedureCall>(all[end])->slots.front();
    call.passed = live_at(end + 1);
    call.settings = batch_part(statement, {}, {}, {});
    call.settings.relation.clear();
    for (const Expression& value : opening.arguments) add_batch_output(call.settings, value);
    call.input =
        batch_part(statement, live_at(first), all.subspan(first, begin - first), live_at(begin));
    if (first == 0) call.input.relation.erase(call.input.relation.begin());
    add_batch_output(call.input, literal({}));

    const OperatorSpan body = all.subspan(begin + 1, end - begin - 1);
    call.returns_rows = std::ranges::any_of(body, [](const Operator& op) {
      return is<Apply>(op) && as<Apply>(op)->kind != Apply::Kind::effect;
    });
    const Slots returned = call.returns_rows ? live_at(end) : Slots();
    call.body =
        batch_part(statement, slots_shared_by(all.first(begin), body, returned), body, returned);
    if (call.returns_rows) add_batch_output(call.body, literal({}));
    first = end + 1;
  }
  parts.rest = batch_part(statement, live_at(first), all.subspan(first), {});
  parts.rest.outputs = statement.outputs;
  return parts;
}

}  // namespace braid::algebra
