// SPDX-License-Identifier: Apache-2.0
// Evaluates expressions for all rows of a batch at once. The batch is never empty. State is kept by
// the address of an expression, so expressions must outlive the evaluator.
// Layer: runtime. Threads: one.
#pragma once

#include <map>
#include <memory>
#include <span>
#include <vector>

#include "query/runtime/batch.h"

namespace braid::runtime {

using algebra::Expression;
struct Context;
class Subplan;
class ComparisonChecks;
class ListIndex;
class IdGuard;
class RepeatedRows;
class LoopInvariants;

class Evaluator {
 public:
  explicit Evaluator(Context& context);
  /// The parameters must outlive it.
  Evaluator(Context& context, std::span<const Datum> parameters);
  ~Evaluator();

  /// Exchanges the parameters and all state with another evaluator of the same context. The checks
  /// of comparisons stay, since they are for the whole statement.
  void swap(Evaluator& other) noexcept;

  Result<ColumnPointer> evaluate(const Expression& expression, const Batch& batch);
  Result<std::vector<ColumnPointer>> evaluate(std::span<const Expression> expressions,
                                              const Batch& batch);
  /// The value for the first row.
  Result<Datum> single(const Expression& expression, const Batch& batch = {1});
  /// The rows for which a condition is true.
  Result<Selection> select(const Expression& condition, const Batch& batch);
  /// The rows for which all conditions are true. A condition's `type_error` counts only for a row
  /// that no other condition rejects, so a guard may come before or after what it guards.
  Result<Selection> select(std::span<const Expression> conditions, const Batch& batch);

  // These apply algebra::ComparisonWatch. They fail with `type_error`.
  /// Checks the operands in a plan that depend only on parameters.
  Status check_parameters(const algebra::Relation& plan);
  /// From now on, operands are checked as those of a statement that writes.
  void watch_comparisons();
  /// Fails if such a statement has evaluated a comparison that can never match.
  Status check_comparisons();

 private:
  /// evaluate(), without the checks of its watch.
  Result<ColumnPointer> unwatched(const Expression& expression, const Batch& batch);
  /// For some rows of the batch, which are ascending.
  Result<ColumnPointer> evaluate(const Expression& expression, const Batch& batch,
                                 const Selection& rows);
  /// compute(), once for each run of rows that have the same inputs.
  Result<ColumnPointer> compute_runs(const Expression& expression, const Batch& batch);
  Result<ColumnPointer> compute(const Expression& expression, const Batch& batch);
  Result<ColumnPointer> probe(const Expression& expression, const Batch& batch);
  Result<ColumnPointer> strict(const Expression& expression, const Batch& batch);
  /// For a call on a map literal or a stored list, without building that. Null if it cannot.
  Result<ColumnPointer> fused(const Expression& expression, const Batch& batch);
  Result<ColumnPointer> subquery(const Expression& expression, const Batch& batch);

  // conditions.cc
  /// A packed column of booleans and nulls.
  Result<ColumnPointer> truth(const Expression& condition, const Batch& batch);
  Result<Selection> select_in_order(std::span<const Expression> conditions, const Batch& batch);
  Result<ColumnPointer> tentative(const Expression& condition, const Batch& batch);
  Result<ColumnPointer> negation(const Expression& expression, const Batch& batch);
  Result<ColumnPointer> connective(const Expression& expression, const Batch& batch);
  Result<ColumnPointer> first_applicable(const Expression& expression, const Batch& batch);

  // iteration.cc
  /// Calls `visit(elements, rows)` with batches that have one list element a row.
  template <class Visit>
  Status for_each_element(const Expression& loop, const Column& lists, const Batch& batch,
                          const Visit& visit);
  /// The first operand, in which a single value counts as a list of one.
  Result<ColumnPointer> lists(const Expression& expression, const Batch& batch);
  LoopInvariants& invariants();
  Result<ColumnPointer> comprehension(const Expression& expression, const Batch& batch);
  Result<ColumnPointer> quantifier(const Expression& expression, const Batch& batch);
  Result<ColumnPointer> reduce(const Expression& expression, const Batch& batch);

  Context& context_;
  std::span<const Datum> parameters_;
  std::map<const Expression*, std::unique_ptr<Subplan>> subplans_;
  std::map<const Expression*, std::unique_ptr<ListIndex>> list_indexes_;
  std::map<const Expression*, std::unique_ptr<IdGuard>> id_guards_;
  // Made when they are first needed.
  std::unique_ptr<RepeatedRows> repeated_rows_;
  std::unique_ptr<LoopInvariants> invariants_;
  std::unique_ptr<ComparisonChecks> comparisons_;
  std::int64_t numbered_rows_ = 0;
};

/// Builds a column from `value_of(row)`, which returns a Result<Datum>, and charges its values.
template <class ValueOf>
Result<Column> build_column(std::size_t rows, datum::Budget& budget, const ValueOf& value_of) {
  Column out;
  for (std::size_t row = 0; row < rows; ++row) {
    BRAID_ASSIGN(Datum value, Result<Datum>(value_of(row)));
    BRAID_TRY(value.charge(budget));
    out.push_back(std::move(value));
    if (row == 0) out.reserve(rows);
  }
  return out;
}

Result<ColumnPointer> shared(Result<Column> column);

}  // namespace braid::runtime
