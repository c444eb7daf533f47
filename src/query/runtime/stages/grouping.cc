// SPDX-License-Identifier: Apache-2.0
// Aggregate and Distinct.
#include <algorithm>

#include "query/runtime/aggregator.h"
#include "query/runtime/spill/external_stages.h"
#include "query/runtime/stages/stage.h"

namespace braid::runtime {
namespace {

/// Whether grouping on each thread first saves nothing, because most rows start a group.
bool is_futile(std::size_t groups, std::uint64_t rows, const Context& context) {
  return groups > 32 * context.batch_rows() && groups > rows / 4;
}

/// Groups one thread's rows, and accumulates what can be merged exactly. It delivers its new groups
/// and all other values in order, so groups, lists and floating-point sums are those of one thread.
class PartialAggregate final : public Combiner {
 public:
  PartialAggregate(Context& thread, const algebra::Aggregate& aggregate, Aggregator& total)
      : context_(thread),
        aggregate_(aggregate),
        own_(thread, aggregate),
        total_(total),
        total_group_of_(own_.group_count()) {}

  Result<Rest> take(Batch batch) override {
    if (is_futile(own_.entries(), rows_, context_)) return Rest{std::move(batch)};
    rows_ += batch.size;
    const std::size_t known = own_.group_count();
    BRAID_ASSIGN(const auto groups, own_.groups_of(batch));
    const ColumnPointer weights = product_of(aggregate_.weights, batch);
    Delivery delivery;
    for (std::size_t i = 0; i < aggregate_.calls.size(); ++i) {
      CallState& call = own_.call(i);
      BRAID_ASSIGN(CallInput input, call.input_of(batch, groups, weights));
      if (call.can_merge(input)) {
        BRAID_TRY(call.add(input, own_.group_count()));
      } else if (!input.groups->empty()) {
        delivery.inputs.emplace_back(i, std::move(input));
      }
    }
    if (own_.group_count() > known)
      delivery.keys = own_.keys_of(positions(known, own_.group_count()));
    if (delivery.keys.empty() && delivery.inputs.empty()) return Rest();
    return Rest{{}, [this, delivery = std::move(delivery)] { return deliver(delivery); }};
  }

  Status finish() override {
    for (std::size_t i = 0; i < aggregate_.calls.size(); ++i) {
      BRAID_TRY(total_.call(i).merge(own_.call(i), total_group_of_, total_.group_count()));
    }
    return Unit{};
  }

 private:
  struct Delivery {
    std::vector<ColumnPointer> keys;
    std::vector<std::pair<std::size_t, CallInput>> inputs;
  };

  Status deliver(const Delivery& delivery) {
    if (!delivery.keys.empty()) {
      BRAID_ASSIGN(const Selection groups, total_.insert(delivery.keys, delivery.keys[0]->size()));
      total_group_of_.insert(total_group_of_.end(), groups.begin(), groups.end());
    }
    for (auto [call, input] : delivery.inputs) {
      if (!aggregate_.keys.empty()) {
        auto groups = std::make_shared<Selection>(*input.groups);
        for (std::uint32_t& group : *groups) group = total_group_of_[group];
        input.groups = std::move(groups);
      }
      BRAID_TRY(total_.call(call).remove_ignored(input));
      BRAID_TRY(total_.call(call).add(input, total_.group_count()));
    }
    return Unit{};
  }

  Context& context_;
  const algebra::Aggregate& aggregate_;
  Aggregator own_;
  std::uint64_t rows_ = 0;
  // These two belong to the stage's thread.
  Aggregator& total_;
  Selection total_group_of_;
};

class AggregateStage final : public Stage {
 public:
  AggregateStage(Context& context, const Operator& op)
      : Stage(context, op),
        aggregate_(details<algebra::Aggregate>()),
        groups_(context, aggregate_) {}

  void reset(const Batch& argument) override {
    groups_.clear();
    results_ = {};
    for (const auto& [slot, values] : argument.columns)
      results_.set(slot, Column::constant((*values)[0]));
    returned_ = 0;
  }

  Status push(Batch batch) override { return groups_.add(batch); }
  std::unique_ptr<Combiner> make_combiner(Context& thread) override {
    return std::make_unique<PartialAggregate>(thread, aggregate_, groups_);
  }

  Status finish() override {
    results_.size = groups_.group_count();
    for (std::size_t i = 0; results_.size > 0 && i < aggregate_.calls.size(); ++i) {
      BRAID_ASSIGN(Column values, groups_.call(i).finish(results_.size));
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
    const std::vector<ColumnPointer> keys = groups_.keys_of(rows);
    for (std::size_t i = 0; i < keys.size(); ++i) out.set(aggregate_.keys[i].slot, keys[i]);
    return out;
  }

 private:
  const algebra::Aggregate& aggregate_;
  Aggregator groups_;
  /// The slots of the enclosing relation and, once the input has ended, the aggregates.
  Batch results_;
  std::size_t returned_ = 0;
};

Result<Selection> unseen_rows(const Batch& batch, const Slots& slots, GroupTable& seen) {
  std::vector<ColumnPointer> keys;
  for (const Slot slot : slots) keys.push_back(batch.column(slot));
  Selection firsts;
  BRAID_TRY(seen.insert(keys, batch.size, &firsts));
  return firsts;
}

class PartialDistinct final : public Combiner {
 public:
  PartialDistinct(Context& thread, const Slots& slots)
      : context_(thread), slots_(slots), seen_(thread.budget) {}

  Result<Rest> take(Batch batch) override {
    // The stage needs the memory to start spilling.
    if (!context_.budget.check_room(context_.budget.bytes_max() / 4 * 3)) seen_.release();
    if (is_futile(seen_.size(), rows_, context_)) return Rest{std::move(batch)};
    rows_ += batch.size;
    BRAID_ASSIGN(const Selection firsts, unseen_rows(batch, slots_, seen_));
    return Rest{batch.gather(firsts)};
  }

 private:
  Context& context_;
  const Slots& slots_;
  GroupTable seen_;
  std::uint64_t rows_ = 0;
};

class DistinctStage final : public Stage {
 public:
  DistinctStage(Context& context, const Operator& op) : Stage(context, op), seen_(context.budget) {}

  void reset(const Batch& argument) override {
    Stage::reset(argument);
    seen_.clear();
    overflow_ = {};
  }

  Status push(Batch batch) override {
    if (!overflow_.stage()) BRAID_TRY(overflow_.consider(context_, op_, seen_));
    if (overflow_.stage()) return overflow_.stage()->push(std::move(batch));
    BRAID_ASSIGN(const Selection firsts,
                 unseen_rows(batch, details<algebra::Distinct>().slots, seen_));
    input_ = batch.gather(firsts, op_.dropped);
    return Unit{};
  }
  Status finish() override {
    return overflow_.stage() ? overflow_.stage()->finish() : Status(Unit{});
  }
  Result<Batch> next() override {
    return overflow_.stage() ? overflow_.stage()->next() : Stage::next();
  }
  std::size_t bytes_per_row() const override {
    return overflow_.stage() ? overflow_.stage()->bytes_per_row() : 0;
  }
  std::unique_ptr<Combiner> make_combiner(Context& thread) override {
    return std::make_unique<PartialDistinct>(thread, details<algebra::Distinct>().slots);
  }

 private:
  GroupTable seen_;
  spill::DistinctOverflow overflow_;
};

}  // namespace

StagePointer make_grouping(Context& context, const Operator& op) {
  if (algebra::is<algebra::Distinct>(op)) return std::make_unique<DistinctStage>(context, op);
  return std::make_unique<AggregateStage>(context, op);
}

}  // namespace braid::runtime
