// SPDX-License-Identifier: Apache-2.0
#include "query/runtime/aggregator.h"

#include <algorithm>
#include <array>

#include "query/plan/analysis.h"
#include "query/runtime/built_in_procedure.h"

namespace braid::runtime {

CallState::CallState(const algebra::Aggregate::Call& call, Context& context, bool is_grouped)
    : call_(call),
      context_(context),
      is_grouped_(is_grouped),
      seen_(context.budget),
      memory_(context.budget) {
  if (call.built_in != nullptr) {
    accumulator_ = static_cast<const BuiltInProcedure*>(call.built_in)->accumulate(context);
  } else if (call.function) {
    accumulator_ = call.function->start(context.budget);
  }
}

Result<CallInput> CallState::input_of(const Batch& batch, std::shared_ptr<const Selection> groups,
                                      ColumnPointer weights) {
  CallInput input{{}, std::move(groups), call_.is_distinct ? nullptr : std::move(weights)};
  BRAID_ASSIGN(input.arguments, context_.evaluator.evaluate(call_.arguments, batch));
  BRAID_TRY(remove_ignored(input));
  return input;
}

Status CallState::remove_ignored(CallInput& input) {
  if (input.arguments.empty()) return Unit{};
  const ColumnPointer values = input.arguments[0];
  if (!call_.is_distinct && values->nulls().empty() &&
      std::ranges::none_of(values->datums(), &Datum::is_null))
    return Unit{};
  const Selection& groups = *input.groups;
  Selection rows;
  if (call_.is_distinct) {
    const std::array key = {
        values, is_grouped_ ? datum::share(Column(Type::integer, {groups.begin(), groups.end()}))
                            : nullptr};
    BRAID_TRY(seen_.insert(std::span(key).first(is_grouped_ ? 2 : 1), groups.size(), &rows));
  } else {
    rows = positions(0, groups.size());
  }
  std::erase_if(rows, [&](std::uint32_t row) { return values->is_null(row); });
  if (rows.size() == groups.size()) return Unit{};
  for (ColumnPointer& argument : input.arguments) argument = datum::share(argument->gather(rows));
  if (input.weights != nullptr) input.weights = datum::share(input.weights->gather(rows));
  for (std::uint32_t& row : rows) row = groups[row];
  input.groups = std::make_shared<const Selection>(std::move(rows));
  return Unit{};
}

Status CallState::add(const CallInput& input, std::size_t group_count) {
  if (input.groups->empty()) return Unit{};
  if (accumulator_)
    return located(accumulator_->add(input.arguments, *input.groups, group_count), call_.span);
  counts_.resize(group_count);
  add_counts(*input.groups, input.weights.get(), counts_);
  return memory_.resize(counts_.capacity() * sizeof(std::int64_t));
}

bool CallState::can_merge(const CallInput& input) const {
  return !call_.is_distinct &&
         (!accumulator_ || accumulator_->can_merge(input.arguments[0]->packed_type()));
}

Status CallState::merge(CallState& other, const Selection& groups, std::size_t group_count) {
  if (accumulator_) return accumulator_->merge(*other.accumulator_, groups, group_count);
  const Column theirs(Type::integer, std::move(other.counts_));
  counts_.resize(group_count);
  add_counts(std::span(groups).first(theirs.size()), &theirs, counts_);
  return Unit{};
}

Result<Column> CallState::finish(std::size_t group_count) {
  if (accumulator_) return located(accumulator_->finish(group_count), call_.span);
  counts_.resize(group_count);
  BRAID_TRY(check_counts(counts_));
  return Column(Type::integer, std::move(counts_));
}

Aggregator::Aggregator(Context& context, const algebra::Aggregate& aggregate)
    : context_(context),
      aggregate_(aggregate),
      groups_(context.budget),
      calls_(aggregate.calls.size()),
      memo_(context) {
  algebra::SlotSet slots;
  for (const algebra::Binding& key : aggregate.keys) {
    if (algebra::is_volatile(key.value)) return;
    algebra::add_slots(key.value, slots);
  }
  if (slots.size() == 1) key_source_ = *slots.begin();
}

void Aggregator::clear() {
  groups_.clear();
  memo_.clear();
  for (auto& each : calls_) each.reset();
}

CallState& Aggregator::call(std::size_t position) {
  auto& state = calls_[position];
  if (state == nullptr)
    state =
        std::make_unique<CallState>(aggregate_.calls[position], context_, !aggregate_.keys.empty());
  return *state;
}

Status Aggregator::add(const Batch& batch) {
  BRAID_ASSIGN(const auto groups, groups_of(batch));
  const ColumnPointer weights = product_of(aggregate_.weights, batch);
  for (std::size_t i = 0; i < calls_.size(); ++i) {
    BRAID_ASSIGN(const CallInput input, call(i).input_of(batch, groups, weights));
    BRAID_TRY(call(i).add(input, group_count()));
  }
  return Unit{};
}

Result<Selection> Aggregator::hash_rows(const Batch& batch) {
  std::vector<ColumnPointer> keys;
  for (const algebra::Binding& key : aggregate_.keys) {
    BRAID_ASSIGN(keys.emplace_back(), context_.evaluator.evaluate(key.value, batch));
  }
  return groups_.insert(keys, batch.size);
}

Result<std::shared_ptr<const Selection>> Aggregator::groups_of(const Batch& batch) {
  if (aggregate_.keys.empty()) {
    if (zeros_ == nullptr || zeros_->size() != batch.size)
      zeros_ = std::make_shared<const Selection>(batch.size);
    return zeros_;
  }
  if (!key_source_ || !memo_.accepts(batch, *key_source_)) {
    BRAID_ASSIGN(Selection groups, hash_rows(batch));
    return std::make_shared<const Selection>(std::move(groups));
  }
  const auto compute = [&](const Selection& rows) -> Result<Counts> {
    BRAID_ASSIGN(const Selection groups, hash_rows(batch.gather(rows)));
    return Counts(groups.begin(), groups.end());
  };
  BRAID_ASSIGN(const Counts known, memo_.values(*batch.column(*key_source_), compute));
  return std::make_shared<const Selection>(known.begin(), known.end());
}

std::vector<ColumnPointer> Aggregator::keys_of(const Selection& groups) const {
  std::vector<ColumnPointer> out;
  for (const Column& key : groups_.keys()) out.push_back(datum::share(key.gather(groups)));
  return out;
}

std::size_t Aggregator::entries() const {
  std::size_t total = groups_.size();
  for (const auto& each : calls_) total += each == nullptr ? 0 : each->values_seen();
  return total;
}

}  // namespace braid::runtime
