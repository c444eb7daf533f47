// SPDX-License-Identifier: Apache-2.0
#include "runtime/subplan.h"

namespace braid::runtime {

Subplan::Subplan(Context& context, const algebra::Relation& relation)
    : context_(context), pipeline_(context, relation), used_(algebra::slots_of(relation)) {
  const bool writes = algebra::writes(relation);
  is_row_by_row_ = writes;
  for (const Operator& op : relation) {
    if (algebra::is<algebra::Aggregate, algebra::Distinct, algebra::Sort, algebra::Limit>(op)) {
      is_row_by_row_ = true;
    }
    if (writes || algebra::is_volatile(op)) is_pure_ = false;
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

Result<std::vector<std::uint8_t>> Subplan::exists(const Batch& outer) {
  start(outer);
  if (is_pure_ && argument_.columns.empty()) argument_.size = 1;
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
  const std::uint8_t first = found_.front();
  found_.resize(outer.size, first);
  return found_;
}

}  // namespace braid::runtime
