// SPDX-License-Identifier: Apache-2.0
#include "query/runtime/eval/evaluator.h"

#include <algorithm>
#include <array>
#include <numeric>

#include "query/datum/temporal.h"
#include "query/plan/analysis.h"
#include "query/runtime/eval/comparison_checks.h"
#include "query/runtime/eval/id_guard.h"
#include "query/runtime/eval/list_index.h"
#include "query/runtime/eval/loop_invariants.h"
#include "query/runtime/eval/primitives.h"
#include "query/runtime/eval/repeated_rows.h"
#include "query/runtime/graph/stored_list.h"
#include "query/runtime/search/searcher.h"
#include "query/runtime/subplan.h"

namespace braid::runtime {
namespace {

/// A call on long lists counts as many rows, so that a scan of few vectors gets several threads.
std::uint64_t list_work_per_row(std::span<const ColumnPointer> operands) {
  constexpr std::size_t kElementsPerRow = 32;
  std::size_t elements = 0;
  for (const ColumnPointer& operand : operands) {
    if (!operand->is_packed() && !operand->datums().empty() && operand->datums()[0].is(Type::list))
      elements = std::max(elements, operand->datums()[0].size());
  }
  return elements / kElementsPerRow;
}

}  // namespace

using Kind = Expression::Kind;

Result<ColumnPointer> shared(Result<Column> column) {
  if (!column) return std::move(column).error();
  return datum::share(*std::move(column));
}

Evaluator::Evaluator(Context& context) : Evaluator(context, context.request.parameters) {}
Evaluator::Evaluator(Context& context, std::span<const Datum> parameters)
    : context_(context), parameters_(parameters) {}
Evaluator::~Evaluator() = default;

void Evaluator::swap(Evaluator& other) noexcept {
  std::swap(parameters_, other.parameters_);
  subplans_.swap(other.subplans_);
  list_indexes_.swap(other.list_indexes_);
  id_guards_.swap(other.id_guards_);
  repeated_rows_.swap(other.repeated_rows_);
  invariants_.swap(other.invariants_);
  std::swap(numbered_rows_, other.numbered_rows_);
}

Status Evaluator::check_parameters(const algebra::Relation& plan) {
  if (parameters_.empty() || context_.graph.schema().is_schemaless()) return Unit{};
  std::vector<Error> faults;
  std::vector<algebra::Alternative> failed;
  const auto check = [&](const Expression& operand) {
    if (operand.watch == nullptr) return;
    const auto& wanted = operand.watch->operands[operand.watched_side];
    if (wanted.demand != algebra::ComparisonWatch::Demand::at_start) return;
    Status outcome = Unit{};
    if (operand.kind == Kind::parameter) {
      outcome = wanted.check(parameters_[operand.slot]);
    } else if (const auto values = unwatched(operand, {1})) {  // its own error may be guarded
      outcome = wanted.check((**values)[0]);
    }
    if (outcome) return;
    faults.push_back(outcome.error());
    failed.push_back(operand.watch->alternative);
  };
  algebra::visit_all(plan, {.on_expression = check});
  for (std::size_t i = 0; i < faults.size(); ++i) {
    if (!failed[i].is_made_up_for(failed)) return faults[i];
  }
  return Unit{};
}

void Evaluator::watch_comparisons() {
  if (comparisons_ == nullptr || !comparisons_->is_write())
    comparisons_ = std::make_unique<ComparisonChecks>(context_, true);
}

Status Evaluator::check_comparisons() {
  return comparisons_ == nullptr ? Status(Unit{}) : comparisons_->finish();
}

Result<ColumnPointer> Evaluator::evaluate(const Expression& expression, const Batch& batch) {
  if (expression.watch == nullptr) return unwatched(expression, batch);
  if (comparisons_ == nullptr) {
    const auto demand = expression.watch->operands[expression.watched_side].demand;
    if (demand != algebra::ComparisonWatch::Demand::each) return unwatched(expression, batch);
    comparisons_ = std::make_unique<ComparisonChecks>(context_, false);
  }
  BRAID_ASSIGN(ColumnPointer values, unwatched(expression, batch));
  BRAID_TRY(comparisons_->note(expression, *values));
  return values;
}

Result<ColumnPointer> Evaluator::unwatched(const Expression& expression, const Batch& batch) {
  if (expression.kind == Kind::slot) return batch.column(expression.slot);
  if (invariants_ == nullptr || !invariants_->contains(expression))
    return located(compute_runs(expression, batch), expression.span);
  return invariants_->evaluate(expression, batch, [&](const Batch& rows) {
    return located(compute_runs(expression, rows), expression.span);
  });
}

Result<ColumnPointer> Evaluator::compute_runs(const Expression& expression, const Batch& batch) {
  if (!RepeatedRows::can_be_costly(expression) || !context_.switches().memoize)
    return compute(expression, batch);
  const auto repeated = [this]() -> RepeatedRows& {
    if (repeated_rows_ == nullptr) repeated_rows_ = std::make_unique<RepeatedRows>(context_);
    return *repeated_rows_;
  };
  if (batch.size >= RepeatedRows::kRowsMin ||
      (repeated_rows_ != nullptr && repeated_rows_->was_costly(expression))) {
    return repeated().evaluate(expression, batch,
                               [&](const Batch& rows) { return compute(expression, rows); });
  }
  Result<ColumnPointer> values = compute(expression, batch);
  if (values && RepeatedRows::is_costly(expression, **values)) repeated().note_costly(expression);
  return values;
}

Result<ColumnPointer> Evaluator::evaluate(const Expression& expression, const Batch& batch,
                                          const Selection& rows) {
  if (rows.size() == batch.size) return evaluate(expression, batch);
  return evaluate(expression, rows_for(expression, batch, rows));
}

Result<std::vector<ColumnPointer>> Evaluator::evaluate(std::span<const Expression> expressions,
                                                       const Batch& batch) {
  std::vector<ColumnPointer> out;
  out.reserve(expressions.size());
  datum::Reservation memory(context_.budget);
  for (const Expression& expression : expressions) {
    BRAID_ASSIGN(out.emplace_back(), evaluate(expression, batch));
    if (out.size() > 8) BRAID_TRY(memory.grow(out.back()->bytes()));
  }
  return out;
}

Result<Datum> Evaluator::single(const Expression& expression, const Batch& batch) {
  if (expression.kind <= Kind::parameter) {
    const Datum& value =
        expression.kind == Kind::literal ? expression.value : parameters_[expression.slot];
    if (comparisons_ != nullptr && expression.watch != nullptr)
      comparisons_->note(expression, value);
    return value;
  }
  BRAID_ASSIGN(const ColumnPointer values, evaluate(expression, batch));
  return (*values)[0];
}

Result<ColumnPointer> Evaluator::compute(const Expression& expression, const Batch& batch) {
  switch (expression.kind) {
    case Kind::literal:
    case Kind::parameter: return datum::share(Column::constant(*single(expression, batch)));
    case Kind::all_of:
    case Kind::any_of: return connective(expression, batch);
    case Kind::negation: return negation(expression, batch);
    case Kind::coalesce:
    case Kind::choice: return first_applicable(expression, batch);
    case Kind::tentative: return tentative(expression.operands[0], batch);
    case Kind::recheck:
      if (context_.root.has_deferred_error) return evaluate(expression.operands[0], batch);
      return datum::share(Column::constant(Datum::boolean(true)));
    case Kind::probe: return probe(expression, batch);
    case Kind::let: {
      Batch inner = batch;
      BRAID_ASSIGN(ColumnPointer value, evaluate(expression.operands[0], batch));
      inner.set(expression.slot, std::move(value));
      return evaluate(expression.operands[1], inner);
    }
    case Kind::row_number: {
      std::vector<std::int64_t> numbers(batch.size);
      std::iota(numbers.begin(), numbers.end(), numbered_rows_);
      numbered_rows_ += std::ssize(numbers);
      return datum::share(Column(Type::integer, std::move(numbers)));
    }
    case Kind::comprehension: return comprehension(expression, batch);
    case Kind::for_all:
    case Kind::for_any:
    case Kind::for_none:
    case Kind::for_single: return quantifier(expression, batch);
    case Kind::reduce: return reduce(expression, batch);
    case Kind::exists:
    case Kind::count:
    case Kind::collect:
    case Kind::scalar: return subquery(expression, batch);
    default: return strict(expression, batch);
  }
}

// The plan need not evaluate the operands for every row, so their errors do not count.
Result<ColumnPointer> Evaluator::probe(const Expression& expression, const Batch& batch) {
  std::vector<ColumnPointer> operands;
  for (const Expression& operand : expression.operands) {
    if (auto values = evaluate(operand, batch)) operands.push_back(*std::move(values));
  }
  BRAID_TRY(context_.budget.step(1 + batch.size));
  std::optional<UseRecorder>& recorder = context_.recorder;
  if (recorder && operands.size() < expression.operands.size()) {
    recorder->note_failed(expression.probe);
  } else if (recorder) {
    const auto is_constant = [](const ColumnPointer& column) { return column->is_constant(); };
    recorder->note_probe(expression.probe, operands,
                         std::ranges::all_of(operands, is_constant) ? 1 : batch.size);
  }
  return datum::share(Column::constant(Datum::boolean(true)));
}

Result<ColumnPointer> Evaluator::fused(const Expression& expression, const Batch& batch) {
  const Expression& first = expression.operands[0];
  if (invariants_ != nullptr && invariants_->contains(first)) return ColumnPointer();
  const datum::Function* const function = expression.function.get();
  if (first.kind == Kind::map && function != nullptr && function->apply_to_entries != nullptr &&
      batch.size > 1) {
    BRAID_ASSIGN(const std::vector<ColumnPointer> entries, evaluate(first.operands, batch));
    if (auto out = function->apply_to_entries(first.names, entries, batch.size))
      return datum::share(*std::move(out));
    BRAID_ASSIGN(const ColumnPointer maps,
                 shared(primitive(first, entries, batch.size, context_.graph)));
    return shared(function->apply({&maps, 1}, batch.size, context_.calls));
  }
  if (first.kind != Kind::property || first.operands[0].kind != Kind::slot ||
      first.use != algebra::Use::none ||
      (expression.kind == Kind::is_null && first.watch != nullptr) ||
      (function != nullptr && function->name != "size")) {
    return ColumnPointer();
  }
  const Column* const owners = batch.column(first.operands[0].slot).get();
  // A list that many rows share is better decoded once.
  if ((!holds_only(*owners, Type::node) && !holds_only(*owners, Type::edge)) ||
      RepeatedRows::has_long_runs({&owners, 1}, batch.size)) {
    return ColumnPointer();
  }
  if (expression.kind == Kind::is_null) {
    BRAID_TRY(context_.budget.step(1 + batch.size / 16));
    BRAID_ASSIGN(const ColumnPointer present,
                 shared(context_.graph.property(*owners, first.names[0], Wanted::kPresence)));
    return shared(primitive(expression, {&present, 1}, batch.size, context_.graph));
  }
  BRAID_ASSIGN(const auto stored, StoredList::of(owners->bits(), first.names[0], context_.graph));
  if (stored.empty()) return ColumnPointer();
  if (function != nullptr) {
    return shared(build_column(batch.size, context_.budget,
                               [&](std::size_t row) { return stored[row].size(context_.budget); }));
  }
  BRAID_ASSIGN(const ColumnPointer indexes, evaluate(expression.operands[1], batch));
  return shared(build_column(batch.size, context_.budget, [&](std::size_t row) {
    return stored[row].at((*indexes)[row], context_.graph.context());
  }));
}

Result<ColumnPointer> Evaluator::strict(const Expression& expression, const Batch& batch) {
  if (expression.kind == Kind::subscript ||
      (expression.kind == Kind::is_null && expression.use == algebra::Use::none) ||
      (expression.kind == Kind::call && expression.operands.size() == 1)) {
    if (auto values = fused(expression, batch); !values || *values != nullptr) return values;
  }
  BRAID_ASSIGN(const std::vector<ColumnPointer> operands, evaluate(expression.operands, batch));
  const bool is_constant = batch.size > 1 &&
                           !(expression.function && expression.function->is_volatile) &&
                           std::all_of(operands.begin(), operands.end(),
                                       [](const auto& operand) { return operand->is_constant(); });
  const std::size_t rows = is_constant ? 1 : batch.size;
  BRAID_TRY(context_.budget.step(1 + rows / 16));
  if (expression.use != algebra::Use::none && context_.recorder)
    context_.recorder->note_read(expression, operands, rows);
  if (expression.function) context_.work += rows * list_work_per_row(operands);
  const auto apply = [&]() -> Result<Column> {
    if (expression.function) return expression.function->apply(operands, rows, context_.calls);
    if (expression.kind >= Kind::text_match && expression.kind <= Kind::vector_distance)
      return Searcher::of(context_).evaluate(expression, operands, rows);
    if (expression.kind == Kind::one_row_per_id)
      return check_integer_ids(operands, rows, context_.graph);
    if (expression.kind == Kind::one_type_per_id) {
      auto& guard = id_guards_[&expression];
      if (guard == nullptr) guard = std::make_unique<IdGuard>(context_.graph);
      return guard->check(operands, rows);
    }
    if (expression.kind == Kind::compare && expression.assumes_utc()) {
      const std::array zoned{datum::assuming_utc(operands[0]), datum::assuming_utc(operands[1])};
      return primitive(expression, zoned, rows, context_.graph);
    }
    if (expression.kind != Kind::in_list)
      return primitive(expression, operands, rows, context_.graph);
    auto& index = list_indexes_[&expression];
    if (index == nullptr) index = std::make_unique<ListIndex>(context_.budget);
    if (expression.assumes_utc()) return index->contains_in_utc(operands[0], *operands[1], rows);
    return index->contains(*operands[0], *operands[1], rows);
  };
  BRAID_ASSIGN(Column out, apply());
  return datum::share(is_constant ? Column::constant(out[0]) : std::move(out));
}

Result<ColumnPointer> Evaluator::subquery(const Expression& expression, const Batch& batch) {
  auto& subplan = subplans_[&expression];
  if (subplan == nullptr) subplan = std::make_unique<Subplan>(context_, *expression.relation);
  const Kind kind = expression.kind;
  if (kind == Kind::exists || kind == Kind::count) {
    BRAID_ASSIGN(Counts counts,
                 kind == Kind::exists ? subplan->exists(batch) : subplan->count(batch));
    if (kind == Kind::count) BRAID_TRY(check_counts(counts));
    return datum::share(
        Column(kind == Kind::exists ? Type::boolean : Type::integer, std::move(counts)));
  }
  std::vector<Datum::List> values(batch.size);
  datum::Reservation memory(context_.budget);
  subplan->start(batch);
  while (true) {
    BRAID_ASSIGN(const Batch results, subplan->next());
    if (results.size == 0) break;
    const bool is_outer = batch.has(expression.slot);
    const Column& column = *(is_outer ? batch : results).column(expression.slot);
    for (std::size_t row = 0; row < results.size; ++row) {
      values[results.origins[row]].push_back(column[is_outer ? results.origins[row] : row]);
    }
    BRAID_TRY(context_.budget.admit(values[results.origins.back()].size(), sizeof(Datum)));
    BRAID_TRY(memory.grow(results.size * sizeof(Datum)));
  }
  memory.clear();
  return shared(build_column(batch.size, context_.budget, [&](std::size_t row) {
    if (kind == Kind::collect) return Datum::list(std::move(values[row]));
    return values[row].empty() ? Datum() : values[row].front();
  }));
}

}  // namespace braid::runtime
