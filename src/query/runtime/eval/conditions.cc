// SPDX-License-Identifier: Apache-2.0
// Three-valued logic, and the expressions that evaluate an operand only where it is needed.
#include <algorithm>

#include "query/datum/kernel.h"
#include "query/datum/select.h"
#include "query/datum/temporal.h"
#include "query/runtime/context.h"
#include "query/runtime/eval/inputs.h"
#include "query/runtime/eval/primitives.h"

namespace braid::runtime {
namespace {

/// The values of some rows.
struct ChosenValues {
  Selection rows;
  ColumnPointer values;
};

/// Each row must be in some part. A later part replaces the values of an earlier one.
Column interleave(std::span<const ChosenValues> parts, std::size_t size) {
  Type type = Type::null;
  bool is_packed = true;
  for (const auto& [rows, values] : parts) {
    const Type own = values->packed_type();
    if (type == Type::null) type = own;
    is_packed = is_packed && values->is_packed() && (own == type || own == Type::null);
  }
  if (!is_packed) {
    std::vector<Datum> out(size);
    for (const auto& [rows, values] : parts) {
      Datum scratch;
      for (std::size_t i = 0; i < rows.size(); ++i) out[rows[i]] = borrow(*values, i, scratch);
    }
    return Column::of_datums(std::move(out));
  }
  std::vector<std::int64_t> bits(size);
  std::vector<std::uint8_t> nulls;
  for (const auto& [rows, values] : parts) {
    const std::int64_t* const in = values->bits().data();
    const std::size_t stride = values->stride();
    for (std::size_t i = 0; i < rows.size(); ++i) bits[rows[i]] = in[i * stride];
    if (nulls.empty() && values->nulls().empty()) continue;
    nulls.resize(size);
    for (std::size_t i = 0; i < rows.size(); ++i) nulls[rows[i]] = values->is_null(i) ? 1 : 0;
  }
  if (std::ranges::find(nulls, 1) == nulls.end()) nulls.clear();
  return {type, std::move(bits), std::move(nulls)};
}

/// Keeps `rows[i]` if `is_kept(i)`, without a branch.
template <class IsKept>
void keep_rows(Selection& rows, const IsKept& is_kept) {
  std::size_t size = 0;
  for (std::size_t i = 0; i < rows.size(); ++i) {
    rows[size] = rows[i];
    size += is_kept(i) ? 1U : 0U;
  }
  rows.resize(size);
}

}  // namespace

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
    BRAID_ASSIGN(const Datum constant, single(condition.operands[1], batch));
    if (constant.total_bytes() <= kQuickComparisonBytesMax) {
      BRAID_ASSIGN(const ColumnPointer values, evaluate(condition.operands[0], batch));
      if (condition.assumes_utc() && constant.is_temporal()) {
        return datum::select(condition.comparison, *datum::assuming_utc(values),
                             datum::assuming_utc(constant), batch.size, use_simd);
      }
      return datum::select(condition.comparison, *values, constant, batch.size, use_simd);
    }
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
    BRAID_ASSIGN(Selection kept, rows.size() == batch.size
                                     ? select(condition, batch)
                                     : select(condition, rows_for(condition, batch, rows)));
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
                                                 : truth(operand, rows_for(operand, batch, open)));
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
  std::vector<ChosenValues> parts;
  Selection open = positions(0, batch.size);
  for (std::size_t at = 0; at < operands.size() && !open.empty(); ++at) {
    Selection chosen;
    if (is_choice && at + 1 < operands.size()) {
      const Expression& condition = operands[at++];
      BRAID_ASSIGN(chosen, select(condition, rows_for(condition, batch, open)));
      if (chosen.empty()) continue;
      std::vector<std::uint8_t> is_chosen(open.size());
      for (std::uint32_t& row : chosen) is_chosen[std::exchange(row, open[row])] = 1;
      keep_rows(open, [&](std::size_t i) { return is_chosen[i] == 0; });
    } else {
      chosen = std::exchange(open, {});
    }
    const Expression& operand = operands[at];
    BRAID_ASSIGN(ColumnPointer values, evaluate(operand, batch, chosen));
    if (!is_choice && at + 1 < operands.size()) {
      open = chosen;
      keep_rows(open, [&](std::size_t i) { return values->is_null(i); });
      if (open.size() == chosen.size()) continue;
    }
    if (open.empty() && parts.empty() && (!values->is_constant() || !values->is_packed()))
      return values;
    // Threads would contend for the reference count of a literal. The plan keeps it alive, but the
    // values of an inner statement outlive its plan.
    if (operand.kind == Expression::Kind::literal && operand.value.is(Type::string) &&
        context_.inner_depth == 0)
      values = datum::share(Column::constant(Datum::view(operand.value.text())));
    parts.push_back({std::move(chosen), std::move(values)});
  }
  if (!open.empty()) parts.push_back({std::move(open), datum::share(Column::constant({}))});
  return datum::share(interleave(parts, batch.size));
}

Result<ColumnPointer> Evaluator::tentative(const Expression& condition, const Batch& batch) {
  Result<ColumnPointer> all = truth(condition, batch);
  if (all || all.error().code() != ErrorCode::type_error) return all;
  context_.root.has_deferred_error = true;
  return shared(build_column(batch.size, context_.budget, [&](std::size_t row) -> Result<Datum> {
    const Result<ColumnPointer> one = truth(condition, batch.row(static_cast<std::uint32_t>(row)));
    if (one) return (**one)[0];
    if (one.error().code() != ErrorCode::type_error) return one.error();
    return Datum::boolean(true);
  }));
}

}  // namespace braid::runtime
