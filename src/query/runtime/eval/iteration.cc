// SPDX-License-Identifier: Apache-2.0
// The expressions that iterate over a list.
#include "query/runtime/context.h"

namespace braid::runtime {
namespace {

struct Votes {
  std::size_t yes = 0;
  std::size_t no = 0;
  std::size_t unknown = 0;
};

Datum verdict(Expression::Kind kind, const Votes& votes) {
  const bool is_any = kind == Expression::Kind::for_any;
  const bool is_single = kind == Expression::Kind::for_single;
  const bool is_decided =
      kind == Expression::Kind::for_all ? votes.no > 0 : votes.yes > (is_single ? 1U : 0U);
  if (is_decided) return Datum::boolean(is_any);
  if (votes.unknown > 0) return {};
  return Datum::boolean(is_single ? votes.yes == 1 : !is_any);
}

}  // namespace

Result<ColumnPointer> Evaluator::lists(const Expression& expression, const Batch& batch) {
  BRAID_ASSIGN(ColumnPointer values, evaluate(expression.operands[0], batch));
  const auto is_single = [](const Datum& value) {
    return !value.is_null() && !value.is(Type::list);
  };
  std::size_t lists = 0;
  while (lists < values->size() && !is_single((*values)[lists])) ++lists;
  if (lists == values->size()) return values;
  return shared(build_column(batch.size, context_.budget, [&](std::size_t row) {
    const Datum value = (*values)[row];
    return is_single(value) ? Datum::list({value}) : value;
  }));
}

template <class Visit>
Status Evaluator::for_each_element(const Column& lists, Slot slot, const Batch& batch,
                                   const Visit& visit) {
  Selection rows;
  Column elements;
  const auto flush = [&]() -> Status {
    Batch inner = batch.gather(rows);
    inner.set(slot, std::exchange(elements, {}));
    BRAID_TRY(context_.budget.step(rows.size()));
    return visit(inner, std::exchange(rows, {}));
  };
  for (std::uint32_t row = 0; row < batch.size; ++row) {
    const Datum list = lists[row];
    if (list.is_null()) continue;
    for (const Datum& element : list.elements()) {
      rows.push_back(row);
      elements.push_back(element);
      if (rows.size() == context_.batch_rows()) BRAID_TRY(flush());
    }
  }
  return rows.empty() ? Unit{} : flush();
}

Result<ColumnPointer> Evaluator::comprehension(const Expression& expression, const Batch& batch) {
  BRAID_ASSIGN(const ColumnPointer inputs, lists(expression, batch));
  std::vector<Datum::List> outputs(batch.size);
  std::vector<std::uint64_t> bytes(batch.size);
  datum::Reservation memory(context_.budget);
  const auto visit = [&](const Batch& elements, const Selection& rows) -> Status {
    BRAID_ASSIGN(const Selection kept, select(expression.operands[1], elements));
    if (kept.empty()) return Unit{};
    BRAID_ASSIGN(const ColumnPointer values, evaluate(expression.operands[2], elements, kept));
    for (std::size_t i = 0; i < kept.size(); ++i) {
      const std::uint32_t row = rows[kept[i]];
      bytes[row] += outputs[row].emplace_back((*values)[i]).total_bytes();
      if (bytes[row] > datum::kDatumBytesMax) return context_.budget.admit(bytes[row]);
    }
    return memory.grow(kept.size() * sizeof(Datum));
  };
  BRAID_TRY(for_each_element(*inputs, expression.slot, batch, visit));
  memory.clear();
  return shared(build_column(batch.size, context_.budget, [&](std::size_t row) {
    return inputs->is_null(row) ? Datum() : Datum::list(std::move(outputs[row]));
  }));
}

Result<ColumnPointer> Evaluator::quantifier(const Expression& expression, const Batch& batch) {
  BRAID_ASSIGN(const ColumnPointer inputs, lists(expression, batch));
  std::vector<Votes> votes(batch.size);
  const auto visit = [&](const Batch& elements, const Selection& rows) -> Status {
    BRAID_ASSIGN(const ColumnPointer values, truth(expression.operands[1], elements));
    for (std::size_t i = 0; i < rows.size(); ++i) {
      Votes& tally = votes[rows[i]];
      ++(values->is_null(i) ? tally.unknown : (*values)[i].is_true() ? tally.yes : tally.no);
    }
    return Unit{};
  };
  BRAID_TRY(for_each_element(*inputs, expression.slot, batch, visit));
  return shared(build_column(batch.size, context_.budget, [&](std::size_t row) {
    return inputs->is_null(row) ? Datum() : verdict(expression.kind, votes[row]);
  }));
}

Result<ColumnPointer> Evaluator::reduce(const Expression& expression, const Batch& batch) {
  BRAID_ASSIGN(const ColumnPointer inputs, lists(expression, batch));
  BRAID_ASSIGN(const ColumnPointer initial, evaluate(expression.operands[1], batch));
  std::vector<Datum> values(batch.size);
  Selection open = positions(0, batch.size);
  std::erase_if(open, [&](std::uint32_t row) { return inputs->is_null(row); });
  for (const std::uint32_t row : open) values[row] = (*initial)[row];
  for (std::size_t at = 0;; ++at) {
    std::erase_if(open, [&](std::uint32_t row) { return (*inputs)[row].elements().size() <= at; });
    if (open.empty()) break;
    Column elements;
    Column so_far;
    for (const std::uint32_t row : open) {
      elements.push_back((*inputs)[row].elements()[at]);
      so_far.push_back(std::move(values[row]));
    }
    Batch inner = batch.gather(open);
    inner.set(expression.slot, std::move(elements));
    inner.set(expression.accumulator, std::move(so_far));
    BRAID_TRY(context_.budget.step(open.size()));
    BRAID_ASSIGN(const ColumnPointer next, evaluate(expression.operands[2], inner));
    for (std::size_t i = 0; i < open.size(); ++i) values[open[i]] = (*next)[i];
  }
  return shared(build_column(batch.size, context_.budget,
                             [&](std::size_t row) { return std::move(values[row]); }));
}

}  // namespace braid::runtime
