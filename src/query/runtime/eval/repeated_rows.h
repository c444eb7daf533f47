// SPDX-License-Identifier: Apache-2.0
// After UNWIND or a traversal, many adjacent rows have the same list or node. An expression of
// those alone is computed once for each such run, so its cost does not multiply by the length of
// the run. Layer: runtime. Threads: one.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <set>

#include "query/runtime/context.h"
#include "query/runtime/eval/inputs.h"

namespace braid::runtime {

class RepeatedRows {
 public:
  /// Smaller batches are searched for runs only if the expression has turned out to be costly.
  static constexpr std::size_t kRowsMin = 16;
  using Compute = std::function<Result<ColumnPointer>(const Batch& rows)>;

  explicit RepeatedRows(Context& context) : context_(context) {}

  /// Whether the time for one row of this kind of expression can grow with its data.
  static bool can_be_costly(const Expression& expression);
  static bool is_costly(const Expression& expression, const Column& values);
  /// From a sample of the rows. Requires: no column is constant.
  static bool has_long_runs(std::span<const Column* const> columns, std::size_t rows);

  bool was_costly(const Expression& expression) const { return costly_.contains(&expression); }
  void note_costly(const Expression& expression) { costly_.insert(&expression); }
  Result<ColumnPointer> evaluate(const Expression& expression, const Batch& batch,
                                 const Compute& compute);

 private:
  struct State {
    explicit State(const Expression& expression) : inputs(expression) {}
    ExpressionInputs inputs;
    /// A scalar property is read as quickly as it is copied.
    bool is_scalar_property = false;
    /// Of the last batch that was a single run, since a run can span many batches.
    Datum::List arguments;
    std::optional<Datum> value;
    std::uint64_t bytes = 0;
  };
  Result<Datum> value_of_run(State& state, const Batch& batch, const Compute& compute);

  Context& context_;
  std::map<const Expression*, State> states_;
  std::set<const Expression*> costly_;
  std::uint64_t cached_bytes_ = 0;
};

}  // namespace braid::runtime
