// SPDX-License-Identifier: Apache-2.0
// Aggregate and Distinct.
#include <algorithm>
#include <array>
#include <numeric>

#include "runtime/group_table.h"
#include "runtime/stages/stage.h"

namespace braid::runtime {
namespace {

/// Stands for this count and all larger ones.
constexpr std::int64_t kUncountable = INT64_MAX;

std::int64_t plus(std::int64_t count, std::int64_t more) {
  return __builtin_add_overflow(count, more, &count) ? kUncountable : count;
}

std::int64_t total_of(std::span<const std::int64_t> counts) {
  // Counts of 32 bits cannot overflow within a batch, and a loop without checks is vectorised.
  std::uint64_t total = 0;
  std::int64_t any_bits = 0;
  for (const std::int64_t count : counts) {
    total += static_cast<std::uint64_t>(count);
    any_bits |= count;
  }
  if (any_bits <= UINT32_MAX) return static_cast<std::int64_t>(total);
  return std::accumulate(counts.begin(), counts.end(), std::int64_t{0}, plus);
}

/// One aggregate call, for all groups.
class CallState {
 public:
  CallState(const algebra::Aggregate::Call& call, Context& context)
      : call_(call), context_(context), seen_(context.budget), memory_(context.budget) {
    if (call.function) accumulator_ = call.function->start(context.budget);
  }

  /// `weights`: for how many rows each one stands; null if for one.
  Status add(const Batch& batch, const Selection& groups, std::size_t group_count,
             const ColumnPointer& weights) {
    BRAID_ASSIGN(auto arguments, context_.evaluator.evaluate(call_.arguments, batch));
    const bool takes_all = arguments.empty() || (!call_.is_distinct && arguments[0]->is_packed() &&
                                                 arguments[0]->nulls().empty());
    if (takes_all) return accumulate(arguments, groups, group_count, weights.get());
    BRAID_ASSIGN(const Selection rows, rows_to_add(arguments[0], groups));
    if (rows.empty()) return Unit{};
    for (ColumnPointer& argument : arguments) argument = datum::share(argument->gather(rows));
    Selection their_groups = rows;
    for (std::uint32_t& each : their_groups) each = groups[each];
    if (weights == nullptr || call_.is_distinct) {
      return accumulate(arguments, their_groups, group_count, nullptr);
    }
    const Column their_weights = weights->gather(rows);
    return accumulate(arguments, their_groups, group_count, &their_weights);
  }

  Result<Column> finish(std::size_t group_count) {
    if (accumulator_) return located(accumulator_->finish(group_count), call_.span);
    counts_.resize(group_count);
    if (std::find(counts_.begin(), counts_.end(), kUncountable) != counts_.end()) {
      return datum::fault("ArithmeticError", "range", "a count does not fit into 64 bits");
    }
    return Column(Type::integer, std::move(counts_));
  }

 private:
  Result<Selection> rows_to_add(const ColumnPointer& values, const Selection& groups) {
    Selection rows;
    if (call_.is_distinct) {
      const std::array key = {datum::share(Column(Type::integer, {groups.begin(), groups.end()})),
                              values};
      BRAID_TRY(seen_.insert(key, groups.size(), &rows));
    } else {
      rows = positions(0, groups.size());
    }
    std::erase_if(rows, [&](std::uint32_t row) { return values->is_null(row); });
    return rows;
  }

  Status accumulate(std::span<const ColumnPointer> arguments, const Selection& groups,
                    std::size_t group_count, const Column* weights) {
    if (accumulator_) return located(accumulator_->add(arguments, groups, group_count), call_.span);
    counts_.resize(group_count);
    if (weights == nullptr && group_count == 1) {
      counts_[0] += static_cast<std::int64_t>(groups.size());
    } else if (weights == nullptr) {
      for (const std::uint32_t group : groups) ++counts_[group];
    } else if (group_count == 1) {
      counts_[0] = plus(counts_[0], total_of(weights->bits()));
    } else {
      for (std::size_t row = 0; row < groups.size(); ++row) {
        counts_[groups[row]] = plus(counts_[groups[row]], weights->bits()[row]);
      }
    }
    return memory_.resize(counts_.capacity() * sizeof(std::int64_t));
  }

  const algebra::Aggregate::Call& call_;
  Context& context_;
  std::unique_ptr<datum::Accumulator> accumulator_;
  std::vector<std::int64_t> counts_;
  GroupTable seen_;
  datum::Reservation memory_;
};

ColumnPointer product_of(const Slots& slots, const Batch& batch) {
  if (slots.empty()) return nullptr;
  if (slots.size() == 1) return batch.column(slots.front());
  std::vector<std::int64_t> product(batch.size, 1);
  for (const Slot slot : slots) {
    const std::span<const std::int64_t> factors = batch.column(slot)->bits();
    for (std::size_t row = 0; row < batch.size; ++row) {
      if (__builtin_mul_overflow(product[row], factors[row], &product[row]))
        product[row] = kUncountable;
    }
  }
  return datum::share(Column(Type::integer, std::move(product)));
}

class AggregateStage final : public Stage {
 public:
  AggregateStage(Context& context, const Operator& op)
      : Stage(context, op), aggregate_(details<algebra::Aggregate>()), groups_(context.budget) {}

  void reset(const Batch& argument) override {
    groups_.clear();
    calls_.clear();
    for (const algebra::Aggregate::Call& call : aggregate_.calls) {
      calls_.push_back(std::make_unique<CallState>(call, context_));
    }
    results_ = {};
    for (const auto& [slot, values] : argument.columns)
      results_.set(slot, Column::constant((*values)[0]));
    returned_ = 0;
  }

  Status push(Batch batch) override {
    std::vector<ColumnPointer> keys;
    for (const algebra::Binding& key : aggregate_.keys) {
      BRAID_ASSIGN(keys.emplace_back(), context_.evaluator.evaluate(key.value, batch));
    }
    if (keys.empty()) {
      group_of_.resize(batch.size);
    } else {
      BRAID_ASSIGN(group_of_, groups_.insert(keys, batch.size));
    }
    const ColumnPointer weights = product_of(aggregate_.weights, batch);
    for (const auto& call : calls_) BRAID_TRY(call->add(batch, group_of_, group_count(), weights));
    return Unit{};
  }

  Status finish() override {
    results_.size = group_count();
    for (std::size_t i = 0; results_.size > 0 && i < calls_.size(); ++i) {
      BRAID_ASSIGN(Column values, calls_[i]->finish(results_.size));
      results_.set(aggregate_.calls[i].slot, std::move(values));
    }
    return Unit{};
  }

  Result<Batch> next() override {
    if (returned_ == results_.size) return Batch();
    const Selection rows =
        positions(returned_, std::min(results_.size, returned_ + context_.batch_rows()));
    returned_ += rows.size();
    Batch out = results_.gather(rows);
    for (std::size_t i = 0; i < aggregate_.keys.size(); ++i) {
      out.set(aggregate_.keys[i].slot, groups_.keys()[i].gather(rows));
    }
    return out;
  }

 private:
  std::size_t group_count() const { return aggregate_.keys.empty() ? 1 : groups_.size(); }

  const algebra::Aggregate& aggregate_;
  GroupTable groups_;
  Selection group_of_;
  std::vector<std::unique_ptr<CallState>> calls_;
  /// The slots of the enclosing relation and, once the input has ended, the aggregates.
  Batch results_;
  std::size_t returned_ = 0;
};

class DistinctStage final : public Stage {
 public:
  DistinctStage(Context& context, const Operator& op) : Stage(context, op), seen_(context.budget) {}

  void reset(const Batch& argument) override {
    Stage::reset(argument);
    seen_.clear();
  }

  Status push(Batch batch) override {
    std::vector<ColumnPointer> keys;
    for (const Slot slot : details<algebra::Distinct>().slots) keys.push_back(batch.column(slot));
    Selection firsts;
    BRAID_TRY(seen_.insert(keys, batch.size, &firsts));
    input_ = batch.gather(firsts, op_.dropped);
    return Unit{};
  }

 private:
  GroupTable seen_;
};

}  // namespace

StagePointer make_grouping(Context& context, const Operator& op) {
  if (algebra::is<algebra::Distinct>(op)) return std::make_unique<DistinctStage>(context, op);
  return std::make_unique<AggregateStage>(context, op);
}

}  // namespace braid::runtime
