// SPDX-License-Identifier: Apache-2.0
// Scalar and aggregate functions as the algebra refers to them. A language supplies its own where
// its rules differ from another's.
// Layer: datum. Threads: functions are immutable; an accumulator belongs to one thread.
#pragma once

#include <atomic>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>

#include "braid/value.h"
#include "query/datum/budget.h"
#include "query/datum/column.h"

namespace braid::datum {

struct CallContext {
  Budget& budget;
  /// When the statement began. Functions read it through now_ms().
  DateTime began;
  /// The state of a generator that is seeded once for each statement.
  std::uint64_t random = 0;
  /// If not null, it is set once the statement's result may depend on the time.
  std::atomic<bool>* has_read_clock = nullptr;

  std::int64_t now_ms() const {
    if (has_read_clock != nullptr) has_read_clock->store(true, std::memory_order_relaxed);
    return began.ms;
  }
};

using Arguments = std::span<const ColumnPointer>;

struct Function {
  /// For plans and messages.
  std::string name;
  /// Computes `rows` values, at least one, and charges those that it builds (Datum::charge).
  std::function<Result<Column>(std::span<const ColumnPointer> arguments, std::size_t rows,
                               CallContext& context)>
      apply;
  /// Whether equal arguments can give different results within a statement.
  bool is_volatile = false;
  /// Whether some arguments cause an error other than an exceeded limit.
  bool can_fail = true;
  /// For a call whose only argument is a map literal: computes the values from the columns of the
  /// entries, so that no map is built. It returns nothing to leave the batch to `apply`.
  using EntriesKernel = std::optional<Column> (*)(std::span<const std::string> names,
                                                  std::span<const ColumnPointer> values,
                                                  std::size_t rows);
  EntriesKernel apply_to_entries = nullptr;
};

/// Runs and charges `compute(arguments, row, budget)` for each row. NOLINTNEXTLINE(*-value-param)
std::shared_ptr<const Function> function_by_row(std::string name, bool can_fail, auto compute) {
  auto apply = [of_row = std::move(compute)](Arguments arguments, std::size_t rows,
                                             CallContext& context) -> Result<Column> {
    Column out;
    for (std::size_t row = 0; row < rows; ++row) {
      BRAID_ASSIGN(Datum value, Result<Datum>(of_row(arguments, row, context.budget)));
      BRAID_TRY(value.charge(context.budget));
      out.push_back(std::move(value));
    }
    return out;
  };
  return std::make_shared<const Function>(
      Function{.name = std::move(name), .apply = std::move(apply), .can_fail = can_fail});
}

/// The state of one aggregate for all groups.
class Accumulator {
 public:
  virtual ~Accumulator() = default;
  /// Adds row `i` of the arguments to group `groups[i]`, which is below `group_count`. The first
  /// argument is never null: the caller removes such rows, and duplicates for DISTINCT.
  virtual Status add(std::span<const ColumnPointer> arguments,
                     std::span<const std::uint32_t> groups, std::size_t group_count) = 0;
  /// One charged value for each group, including those that got no row. Called once.
  virtual Result<Column> finish(std::size_t group_count) = 0;

  /// Whether values of this Column::packed_type() give the same result in any order, so that
  /// another thread may add them to an accumulator of its own.
  virtual bool can_merge(Type /*type*/) const { return false; }
  /// Adds group `i` of such an accumulator, which has the same class, to group `groups[i]`.
  virtual Status merge(Accumulator& /*other*/, std::span<const std::uint32_t> /*groups*/,
                       std::size_t /*group_count*/) {
    return Unit{};
  }
};

struct AggregateFunction {
  std::string name;
  /// The accumulator counts its memory against the budget.
  std::function<std::unique_ptr<Accumulator>(Budget& budget)> start;
  /// Whether adding a value twice gives the same result as adding it once.
  bool ignores_duplicates = false;
};

}  // namespace braid::datum
