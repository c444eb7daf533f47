// SPDX-License-Identifier: Apache-2.0
#include "query/runtime/eval/inputs.h"

#include <algorithm>

#include "query/plan/analysis.h"

namespace braid::runtime {
namespace {

void add_inputs(const algebra::Expression& expression, ExpressionInputs& out) {
  using enum algebra::Expression::Kind;
  const auto kind = expression.kind;
  if (kind == slot) out.slots.push_back(expression.slot);
  if (kind == row_number || kind == recheck || kind == one_type_per_id ||
      (expression.function && expression.function->is_volatile)) {
    out.is_pure = false;
  }
  if (expression.relation || (kind >= path && kind <= vector_distance)) out.reads_graph = true;
  if (expression.relation) {
    for (const Slot each : algebra::slots_of(expression)) out.slots.push_back(each);
    if (algebra::is_volatile(expression)) out.is_pure = false;
  }
  for (const algebra::Expression& operand : expression.operands) add_inputs(operand, out);
}

}  // namespace

ExpressionInputs::ExpressionInputs(std::span<const algebra::Expression> expressions) {
  for (const algebra::Expression& expression : expressions) add_inputs(expression, *this);
  std::ranges::sort(slots);
  slots.erase(std::unique(slots.begin(), slots.end()), slots.end());
}

Batch ExpressionInputs::columns_of(const Batch& batch) const {
  Batch out{batch.size};
  for (const auto& entry : batch.columns) {
    if (entry.first >= kFirstLoopSlot || std::ranges::binary_search(slots, entry.first))
      out.columns.push_back(entry);
  }
  return out;
}

Batch rows_for(const algebra::Expression& expression, const Batch& batch, const Selection& rows) {
  if (rows.size() == batch.size) return {batch.size, batch.columns};
  return ExpressionInputs(expression).columns_of(batch).gather(rows);
}

}  // namespace braid::runtime
