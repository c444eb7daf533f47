// SPDX-License-Identifier: Apache-2.0
#include "query/runtime/eval/repeated_rows.h"

#include <algorithm>

namespace braid::runtime {
namespace {

/// Requires: no column is constant.
bool are_identical_rows(std::span<const Column* const> columns, std::size_t left,
                        std::size_t right) {
  for (const Column* column : columns) {
    const bool is_same = column->is_packed()
                             ? column->bits()[left] == column->bits()[right] &&
                                   column->is_null(left) == column->is_null(right)
                             : column->datums()[left].is_identical(column->datums()[right]);
    if (!is_same) return false;
  }
  return true;
}

bool is_loop(const Expression& expression) {
  return expression.kind >= Expression::Kind::comprehension &&
         expression.kind <= Expression::Kind::reduce;
}

}  // namespace

bool RepeatedRows::can_be_costly(const Expression& expression) {
  using enum Expression::Kind;
  const auto kind = expression.kind;
  return kind == call || kind == property || kind == list || kind == map || kind == keys ||
         kind == properties || kind == collect || is_loop(expression);
}

bool RepeatedRows::is_costly(const Expression& expression, const Column& values) {
  constexpr std::uint64_t kCheapBytesMax = 1024;
  return is_loop(expression) || (!values.is_packed() && values.datums()[0].box() != nullptr &&
                                 values.datums()[0].total_bytes() > kCheapBytesMax);
}

bool RepeatedRows::has_long_runs(std::span<const Column* const> columns, std::size_t rows) {
  // Several rows of each sample must agree, because values that have few kinds agree by chance.
  for (std::size_t first = 0; first + kRowsMin <= rows; first += 2 * kRowsMin) {
    std::size_t row = first + kRowsMin - 1;
    while (row > first && are_identical_rows(columns, first, row)) --row;
    if (row == first) return true;
  }
  return false;
}

Result<Datum> RepeatedRows::value_of_run(State& state, const Batch& batch, const Compute& compute) {
  Datum::List arguments;
  for (const Slot slot : state.inputs.slots) arguments.push_back((*batch.column(slot))[0]);
  if (state.value && std::ranges::equal(arguments, state.arguments, &Datum::is_identical))
    return *state.value;
  state.value.reset();
  state.arguments.clear();
  cached_bytes_ -= std::exchange(state.bytes, 0);
  BRAID_ASSIGN(const ColumnPointer values,
               batch.size == 1 ? compute(batch) : compute(state.inputs.columns_of(batch).row(0)));
  Datum value = (*values)[0];
  if (context_.root.writer && state.inputs.reads_graph) return value;
  std::uint64_t bytes = value.total_bytes();
  for (const Datum& argument : arguments) {
    // The views of table_writes.h end with their batch, and another text may get their address.
    if (argument.has_text() && argument.box() == nullptr) return value;
    bytes += argument.total_bytes();
  }
  // The values stay charged, so they must leave the memory to the operators.
  if (cached_bytes_ + bytes > context_.budget.bytes_max() / 16 ||
      !context_.budget.check_room(context_.budget.bytes_max() / 4 * 3))
    return value;
  cached_bytes_ += state.bytes = bytes;
  state.arguments = std::move(arguments);
  state.value = value;
  return value;
}

Result<ColumnPointer> RepeatedRows::evaluate(const Expression& expression, const Batch& batch,
                                             const Compute& compute) {
  State& state = states_.try_emplace(&expression, expression).first->second;
  if (!state.inputs.is_pure || state.is_scalar_property) return compute(batch);
  std::vector<const Column*> columns;
  for (const Slot slot : state.inputs.slots) {
    if (!batch.column(slot)->is_constant()) columns.push_back(batch.column(slot).get());
  }
  if (batch.size >= kRowsMin && !has_long_runs(columns, batch.size)) return compute(batch);
  Selection firsts = {0};
  Selection run_of(columns.empty() ? 0 : batch.size);
  for (std::uint32_t row = 1; row < run_of.size(); ++row) {
    if (!are_identical_rows(columns, row - 1, row)) firsts.push_back(row);
    run_of[row] = static_cast<std::uint32_t>(firsts.size() - 1);
  }
  Column out;
  if (firsts.size() > 1) {
    BRAID_ASSIGN(const ColumnPointer values,
                 compute(state.inputs.columns_of(batch).gather(firsts)));
    out = values->gather(run_of);
  } else {
    BRAID_ASSIGN(Datum value, value_of_run(state, batch, compute));
    // Traversals and aggregates have their quick loops for packed columns that are not constant.
    if (columns.empty() || !value.is_packed()) {
      out = Column::constant(std::move(value));
    } else {
      out = Column::of_datums({std::move(value)}).gather(run_of);
    }
  }
  state.is_scalar_property =
      expression.kind == Expression::Kind::property && !out.is_null(0) && out[0].box() == nullptr;
  return datum::share(std::move(out));
}

}  // namespace braid::runtime
