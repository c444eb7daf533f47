// SPDX-License-Identifier: Apache-2.0
#include "runtime/pipeline.h"

#include <algorithm>

namespace braid::runtime {
namespace {

StagePointer make_stage(Context& context, const Operator& op, const Operator* following) {
  using algebra::is;
  if (is<algebra::Scan, algebra::IndexLookup>(op)) return make_scan_or_lookup(context, op);
  if (is<algebra::Expand>(op)) return make_expand(context, op);
  if (is<algebra::Join, algebra::Apply, algebra::Union>(op)) return make_join(context, op);
  if (is<algebra::Aggregate, algebra::Distinct>(op)) return make_grouping(context, op);
  if (is<algebra::Sort>(op)) {
    const bool is_fixed = following != nullptr && !algebra::is_volatile(*following);
    return make_sort(context, op, is_fixed ? algebra::as<algebra::Limit>(*following) : nullptr);
  }
  return algebra::writes(op) ? make_write(context, op) : make_row_stage(context, op);
}

}  // namespace

Pipeline::Pipeline(Context& context, const algebra::Relation& relation)
    : context_(context), memory_(context.budget) {
  steps_.reserve(relation.size());
  for (const Operator& op : relation) {
    const bool writes = context.writer && algebra::writes(op);
    if (writes && !steps_.empty() && steps_.back().op)
      steps_.push_back({make_barrier(context, op)});
    steps_.push_back({make_stage(context, op, &op == &relation.back() ? nullptr : &op + 1), &op});
    if (writes) steps_.push_back({make_barrier(context, op)});
  }
}

void Pipeline::start(Batch argument) {
  for (Step& step : steps_) step.stage->reset(argument);
  argument_ = std::move(argument);
  source_ = 0;
}

Status Pipeline::count_input(Step& step, std::uint64_t bytes) {
  input_bytes_ += bytes - std::exchange(step.input_bytes, bytes);
  return memory_.resize(input_bytes_);
}

Status Pipeline::check_room(std::size_t position, std::size_t bytes_per_row) {
  double rows = 0;
  for (std::size_t at = source_; at < position && bytes_per_row > 0; ++at) {
    rows = std::min(steps_[at].stage->rows_ahead(rows), 1e18);
  }
  return datum::Reservation(context_.budget)
      .grow(static_cast<std::uint64_t>(std::min(rows * static_cast<double>(bytes_per_row), 1e18)));
}

Status Pipeline::push(std::size_t position, Batch batch) {
  Step& step = steps_[position];
  BRAID_TRY(context_.budget.poll());
  if (batch.size > 1) BRAID_TRY(count_input(step, batch.bytes()));
  BRAID_TRY(step.stage->push(std::move(batch)));
  if (++step.batches % kBatchesBetweenForecasts == 0)
    BRAID_TRY(check_room(position, step.stage->bytes_per_row()));
  if (position > 0 && !step.stage->is_satisfied()) return Unit{};
  source_ = position;
  return step.stage->finish();
}

Result<Batch> Pipeline::next() {
  if (steps_.empty()) return std::exchange(argument_, {});
  std::size_t at = steps_.size() - 1;
  if (argument_.size > 0) {
    at = 0;
    BRAID_TRY(push(at, std::exchange(argument_, {})));
  }
  while (true) {
    const Step& step = steps_[at];
    BRAID_ASSIGN(Batch batch, step.stage->next());
    if (batch.size > 0 && step.op != nullptr) {
      batch.drop(step.op->dropped);
      ++context_.counters().batches;
      if (context_.request.wants_profile) {
        context_.measured[step.op].rows += batch.size;
        ++context_.measured[step.op].batches;
      }
    }
    if (batch.size == 0 && at > source_) {
      --at;
    } else if (++at == steps_.size()) {
      return batch;
    } else if (batch.size > 0) {
      BRAID_TRY(push(at, std::move(batch)));
    } else {
      source_ = at;
      BRAID_TRY(steps_[at].stage->finish());
    }
  }
}

}  // namespace braid::runtime
