// SPDX-License-Identifier: Apache-2.0
// Three-valued logic, and the expressions that evaluate an operand only where it is needed.
#include "query/datum/select.h"
#include "query/runtime/context.h"

namespace braid::runtime {

Result<ColumnPointer> Evaluator::truth(const Expression& condition, const Batch& batch) {
  BRAID_ASSIGN(ColumnPointer values, evaluate(condition, batch));
  if (values->packed_type() == Type::boolean) return values;
  return shared(build_column(batch.size, context_.budget, [&](std::size_t row) -> Result<Datum> {
    Datum value = (*values)[row];
    if (value.is_null() || value.is(Type::boolean)) return value;
    return located(datum::wrong_type("a condition", "a Boolean", value), condition.span);
  }));
}

Result<Selection> Evaluator::select(const Expression& condition, const Batch& batch) {
  const bool use_simd = context_.request.options.switches.use_simd;
  if (condition.kind == Expression::Kind::compare &&
      condition.operands[1].kind <= Expression::Kind::parameter) {
    BRAID_ASSIGN(const ColumnPointer values, evaluate(condition.operands[0], batch));
    return datum::select(condition.comparison, *values, *single(condition.operands[1], batch),
                         batch.size, use_simd);
  }
  const bool is_negated = condition.kind == Expression::Kind::negation;
  BRAID_ASSIGN(const ColumnPointer values,
               truth(is_negated ? condition.operands[0] : condition, batch));
  return datum::select(datum::Comparison::equal, *values, Datum::boolean(!is_negated), batch.size,
                       use_simd);
}

Result<Selection> Evaluator::select_in_order(std::span<const Expression> conditions,
                                             const Batch& batch) {
  if (conditions.empty()) return positions(0, batch.size);
  BRAID_ASSIGN(Selection rows, select(conditions.front(), batch));
  for (const Expression& condition : conditions.subspan(1)) {
    if (rows.empty()) break;
    BRAID_ASSIGN(Selection kept, rows.size() == batch.size ? select(condition, batch)
                                                           : select(condition, batch.gather(rows)));
    for (std::uint32_t& row : kept) row = rows[row];
    rows = std::move(kept);
  }
  return rows;
}

Result<Selection> Evaluator::select(std::span<const Expression> conditions, const Batch& batch) {
  if (batch.size > 1) {
    auto rows = select_in_order(conditions, batch);
    if (rows || rows.error().code() != ErrorCode::type_error || conditions.size() == 1) return rows;
  }
  Selection rows;
  for (std::uint32_t row = 0; row < batch.size; ++row) {
    const Batch one = batch.row(row);
    Status failure = Unit{};
    bool is_rejected = false;
    for (std::size_t i = 0; i < conditions.size() && !is_rejected; ++i) {
      const auto kept = select(conditions[i], one);
      if (!kept && kept.error().code() != ErrorCode::type_error) return kept.error();
      if (!kept && failure) failure = kept.error();
      is_rejected = kept && kept->empty();
    }
    if (is_rejected) continue;
    BRAID_TRY(failure);
    rows.push_back(row);
  }
  return rows;
}

Result<ColumnPointer> Evaluator::negation(const Expression& expression, const Batch& batch) {
  BRAID_ASSIGN(const ColumnPointer values, truth(expression.operands[0], batch));
  std::vector<std::int64_t> bits(values->size());
  for (std::size_t row = 0; row < bits.size(); ++row) {
    bits[row] = values->is_null(row) ? 0 : 1 - values->bits()[row];
  }
  Column out(Type::boolean, std::move(bits), {values->nulls().begin(), values->nulls().end()});
  return datum::share(values->is_constant() ? Column::constant(out[0]) : std::move(out));
}

Result<ColumnPointer> Evaluator::connective(const Expression& expression, const Batch& batch) {
  const std::int64_t decisive = expression.kind == Expression::Kind::any_of ? 1 : 0;
  std::vector<std::int64_t> bits(batch.size, 1 - decisive);
  std::vector<std::uint8_t> nulls;
  Selection open = positions(0, batch.size);
  for (const Expression& operand : expression.operands) {
    if (open.empty()) break;
    BRAID_ASSIGN(const ColumnPointer values, open.size() == batch.size
                                                 ? truth(operand, batch)
                                                 : truth(operand, batch.gather(open)));
    std::size_t still_open = 0;
    for (std::size_t i = 0; i < open.size(); ++i) {
      const std::uint32_t row = open[i];
      if (values->is_null(i)) {
        nulls.resize(batch.size);
        nulls[row] = 1;
        bits[row] = 0;
      } else if (values->bits()[i * values->stride()] == decisive) {
        bits[row] = decisive;
        if (!nulls.empty()) nulls[row] = 0;
        continue;
      }
      open[still_open++] = row;
    }
    open.resize(still_open);
  }
  return datum::share(Column(Type::boolean, std::move(bits), std::move(nulls)));
}

Result<ColumnPointer> Evaluator::first_applicable(const Expression& expression,
                                                  const Batch& batch) {
  const std::vector<Expression>& operands = expression.operands;
  const bool is_choice = expression.kind == Expression::Kind::choice;
  std::vector<Datum> values(batch.size);
  std::vector<bool> is_decided(batch.size);
  Selection open = positions(0, batch.size);
  for (std::size_t at = 0; at < operands.size() && !open.empty(); ++at) {
    Selection chosen = open;
    if (is_choice && at + 1 < operands.size()) {
      BRAID_ASSIGN(chosen,
                   select(operands[at], open.size() == batch.size ? batch : batch.gather(open)));
      for (std::uint32_t& row : chosen) row = open[row];
      ++at;
      if (chosen.empty()) continue;
    }
    BRAID_ASSIGN(const ColumnPointer column, evaluate(operands[at], batch, chosen));
    for (std::size_t i = 0; i < chosen.size(); ++i) {
      values[chosen[i]] = (*column)[i];
      is_decided[chosen[i]] = is_choice || !column->is_null(i);
    }
    std::erase_if(open, [&](std::uint32_t row) -> bool { return is_decided[row]; });
  }
  Column out;
  for (Datum& value : values) out.push_back(std::move(value));
  return datum::share(std::move(out));
}

}  // namespace braid::runtime
