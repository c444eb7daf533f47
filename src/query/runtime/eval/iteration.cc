// SPDX-License-Identifier: Apache-2.0
// The expressions that iterate over a list.
#include "query/datum/kernel.h"
#include "query/runtime/context.h"
#include "query/runtime/eval/loop_invariants.h"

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

/// Requires: the row holds a list.
std::span<const Datum> elements_at(const Column& lists, std::size_t row) {
  return lists.datums()[row * lists.stride()].elements();
}

}  // namespace

LoopInvariants& Evaluator::invariants() {
  if (invariants_ == nullptr)
    invariants_ = std::make_unique<LoopInvariants>(context_.switches().memoize);
  return *invariants_;
}

Result<ColumnPointer> Evaluator::lists(const Expression& expression, const Batch& batch) {
  BRAID_ASSIGN(ColumnPointer values, evaluate(expression.operands[0], batch));
  const auto is_single = [](const Datum& value) {
    return !value.is_null() && !value.is(Type::list);
  };
  std::size_t lists = 0;
  Datum scratch;
  while (lists < values->size() && !is_single(borrow(*values, lists, scratch))) ++lists;
  if (lists == values->size()) return values;
  return shared(build_column(batch.size, context_.budget, [&](std::size_t row) {
    const Datum value = (*values)[row];
    return is_single(value) ? Datum::list({value}) : value;
  }));
}

template <class Visit>
Status Evaluator::for_each_element(const Expression& loop, const Column& lists, const Batch& batch,
                                   const Visit& visit) {
  const LoopInvariants::Scope scope(invariants(), loop, batch);
  Selection rows;
  Column elements;
  const auto flush = [&]() -> Status {
    Batch inner = scope.rows().gather(rows);
    inner.set(loop.slot, std::exchange(elements, {}));
    BRAID_TRY(context_.budget.step(rows.size()));
    return visit(inner, std::exchange(rows, {}));
  };
  for (std::uint32_t row = 0; row < batch.size; ++row) {
    if (lists.is_null(row)) continue;
    for (const Datum& element : elements_at(lists, row)) {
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
  BRAID_TRY(for_each_element(expression, *inputs, batch, visit));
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
  BRAID_TRY(for_each_element(expression, *inputs, batch, visit));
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
  const LoopInvariants::Scope scope(invariants(), expression, batch);
  for (std::size_t at = 0;;) {
    std::erase_if(open, [&](std::uint32_t row) { return elements_at(*inputs, row).size() <= at; });
    if (open.empty()) break;
    // The same rows take part in each step until the shortest of their lists ends.
    std::size_t end = SIZE_MAX;
    Column so_far;
    for (const std::uint32_t row : open) {
      end = std::min(end, elements_at(*inputs, row).size());
      so_far.push_back(std::exchange(values[row], {}));
    }
    Batch inner = scope.rows().gather(open);
    inner.set(expression.accumulator, std::move(so_far));
    for (; at < end; ++at) {
      Column elements;
      if (inputs->is_constant()) {
        elements = Column::constant(elements_at(*inputs, 0)[at]);
      } else {
        elements.reserve(open.size());
        for (const std::uint32_t row : open) elements.push_back(elements_at(*inputs, row)[at]);
      }
      inner.set(expression.slot, std::move(elements));
      BRAID_TRY(context_.budget.step(open.size()));
      BRAID_ASSIGN(ColumnPointer next, evaluate(expression.operands[2], inner));
      inner.set(expression.accumulator, std::move(next));
    }
    const Column& results = *inner.column(expression.accumulator);
    for (std::size_t i = 0; i < open.size(); ++i) values[open[i]] = results[i];
  }
  return shared(build_column(batch.size, context_.budget,
                             [&](std::size_t row) { return std::move(values[row]); }));
}

}  // namespace braid::runtime
