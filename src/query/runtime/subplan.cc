// SPDX-License-Identifier: Apache-2.0
#include "query/runtime/subplan.h"

#include <algorithm>

namespace braid::runtime {
namespace {

bool has_one_value(const Column& column) {
  const Datum first = column[0];
  for (std::size_t row = column.size(); row-- > 1;) {
    if (!first.is_identical(column[row])) return false;
  }
  return true;
}

}  // namespace

Subplan::Subplan(Context& context, const algebra::Relation& relation)
    : context_(context),
      pipeline_(context, relation),
      used_(algebra::slots_of(relation)),
      memo_(context) {
  const bool writes = algebra::writes(relation);
  is_row_by_row_ = writes;
  for (const Operator& op : relation) {
    if (algebra::is<algebra::Aggregate, algebra::Distinct, algebra::Sort, algebra::Limit>(op)) {
      is_row_by_row_ = true;
    }
    if (writes || algebra::is_volatile(op)) is_pure_ = false;
    const auto* const expand = algebra::as<algebra::Expand>(op);
    const auto* const apply = algebra::as<algebra::Apply>(op);
    if (expand != nullptr && expand->count_into) weights_.push_back(*expand->count_into);
    if (apply != nullptr && apply->count_into) weights_.push_back(*apply->count_into);
    is_one_count_ = relation.size() == 1 && expand != nullptr && expand->count_into;
  }
  may_stop_early_ = is_pure_ && (context.may_skip_errors || !algebra::can_fail(relation));
}

void Subplan::start(const Batch& outer) {
  argument_ = {outer.size};
  for (const auto& entry : outer.columns) {
    if (used_.contains(entry.first)) argument_.columns.push_back(entry);
  }
  row_ = 0;
  is_running_ = false;
}

Result<Batch> Subplan::next() {
  BRAID_TRY(context_.budget.step(64));
  while (row_ < argument_.size) {
    if (!std::exchange(is_running_, true)) {
      if (!is_row_by_row_) argument_.origins = positions(0, argument_.size);
      pipeline_.start(is_row_by_row_ ? argument_.row(row_) : argument_);
    }
    BRAID_ASSIGN(Batch results, pipeline_.next());
    if (is_row_by_row_) results.origins.assign(results.size, static_cast<std::uint32_t>(row_));
    if (results.size > 0) return results;
    row_ = is_row_by_row_ ? row_ + 1 : argument_.size;
    is_running_ = false;
  }
  return Batch();
}

std::optional<Slot> Subplan::memo_key() {
  std::optional<Slot> key;
  std::vector<std::pair<Slot, Datum>> fixed;
  for (const auto& [slot, values] : argument_.columns) {
    if (argument_.columns.size() > 1 && has_one_value(*values)) {
      fixed.emplace_back(slot, (*values)[0]);
    } else if (std::exchange(key, slot)) {
      return std::nullopt;
    }
  }
  if (!key || !memo_.accepts(argument_, *key)) return std::nullopt;
  if (!fixed_arguments_) fixed_arguments_ = fixed;
  const auto is_same = [](const auto& left, const auto& right) {
    return left.first == right.first && left.second.is_identical(right.second);
  };
  return std::ranges::equal(fixed, *fixed_arguments_, is_same) ? key : std::nullopt;
}

Result<Counts> Subplan::memoized(const Batch& outer, Result<Counts> (Subplan::*compute)()) {
  start(outer);
  if (is_pure_ && argument_.columns.empty()) {
    argument_.size = 1;
    BRAID_ASSIGN(const Counts one, (this->*compute)());
    return Counts(outer.size, one.front());
  }
  const std::optional<Slot> key = is_pure_ && !is_one_count_ ? memo_key() : std::nullopt;
  if (!key) return (this->*compute)();
  return memo_.values(*outer.column(*key), [&](const Selection& rows) {
    argument_ = argument_.gather(rows);
    return (this->*compute)();
  });
}

Result<Counts> Subplan::count_all() {
  if (is_one_count_) return pipeline_.count(argument_);
  Counts counts(argument_.size);
  while (true) {
    BRAID_ASSIGN(const Batch results, next());
    if (results.size == 0) return counts;
    add_counts(results.origins, product_of(weights_, results).get(), counts);
  }
}

Result<Counts> Subplan::find_any() {
  if (is_one_count_) {
    BRAID_ASSIGN(Counts counts, count_all());
    for (std::int64_t& count : counts) count = count != 0 ? 1 : 0;
    return counts;
  }
  found_.assign(argument_.size, 0);
  if (may_stop_early_ && !is_row_by_row_) argument_.settled = found_.data();
  while (!may_stop_early_ || found_.back() == 0) {
    BRAID_ASSIGN(const Batch results, next());
    if (results.size == 0) break;
    for (const std::uint32_t origin : results.origins) found_[origin] = 1;
    if (may_stop_early_ && is_row_by_row_) {
      ++row_;
      is_running_ = false;
    }
  }
  return Counts(found_.begin(), found_.end());
}

}  // namespace braid::runtime
