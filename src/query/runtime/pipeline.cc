// SPDX-License-Identifier: Apache-2.0
#include "query/runtime/pipeline.h"

#include <algorithm>

#include "base/env/cap.h"
#include "query/runtime/parallel/segment.h"
#include "query/runtime/spill/external_stages.h"
#include "query/runtime/spill/limits.h"
#include "query/runtime/stages/stage.h"

namespace braid::runtime {
namespace {

StagePointer make_stage(Context& context, std::span<const Operator> rest) {
  const Operator& op = rest.front();
  const Operator* const following = rest.size() > 1 ? &rest[1] : nullptr;
  using algebra::is;
  if (is<algebra::Scan>(op))
    return make_scan(context, op, following ? algebra::as<algebra::Filter>(*following) : nullptr);
  if (is<algebra::IndexLookup>(op)) return make_lookup(context, op);
  if (is<algebra::Expand>(op)) return make_expand(context, op);
  if (is<algebra::DynamicMatch>(op)) return make_dynamic_match(context, op);
  const bool spills = context.spilling.is_on;
  if (spills && is<algebra::Join>(op)) return spill::make_external_join(context, op);
  if (spills && is<algebra::Aggregate>(op)) return spill::make_external_aggregate(context, op);
  if (is<algebra::Join, algebra::Apply, algebra::Union>(op)) return make_join(context, op);
  if (is<algebra::Aggregate, algebra::Distinct>(op)) return make_grouping(context, op);
  if (is<algebra::Sort>(op)) {
    const bool is_fixed = following != nullptr && !algebra::is_volatile(*following);
    const auto* const limit = is_fixed ? algebra::as<algebra::Limit>(*following) : nullptr;
    return spills ? spill::make_external_sort(context, op, limit) : make_sort(context, op, limit);
  }
  if (is<algebra::ProcedureCall>(op)) return make_row_stage(context, op);
  return algebra::writes(op) ? make_write(context, op) : make_row_stage(context, op);
}

}  // namespace

Pipeline::Pipeline(Context& context, std::span<const Operator> relation, bool runs_once)
    : context_(context),
      relation_(relation),
      runs_once_(runs_once),
      older_threads_(context.thread_contexts.size()),
      memory_(context.budget) {
  if (env::kHasTinyCaps && runs_once && spill::is_allowed(context) &&
      spill::count_operators(relation) > 0)
    context.spilling.is_on = true;
  make_steps();
}

void Pipeline::make_steps() {
  is_external_ = context_.spilling.is_on;
  may_restart_ = !is_external_ && spill::is_allowed(context_) &&
                 (runs_once_ || std::any_of(relation_.begin(), relation_.end(), spill::can_spill));
  steps_.reserve(relation_.size());
  first_effect_ = SIZE_MAX;
  std::vector<Segment> segments;
  if (runs_once_ && !is_external_) segments = parallel_segments(relation_, context_);
  auto segment = segments.begin();
  for (std::size_t at = 0; at < relation_.size(); ++at) {
    if (segment != segments.end() && segment->begin == at) {
      at = segment->end;
      StagePointer sink =
          at < relation_.size() ? make_stage(context_, relation_.subspan(at)) : nullptr;
      steps_.push_back({make_parallel(context_, relation_, *segment++, sink.get())});
      if (sink != nullptr && context_.has_effects &&
          algebra::effect_of(relation_[at]) != algebra::Effect::none)
        first_effect_ = std::min(first_effect_, steps_.size());
      if (sink != nullptr) steps_.push_back({std::move(sink), &relation_[at]});
      continue;
    }
    const Operator& op = relation_[at];
    const auto effect = context_.has_effects ? algebra::effect_of(op) : algebra::Effect::none;
    const bool writes =
        (context_.writer && algebra::writes(op)) ||
        (effect == algebra::Effect::changes && !algebra::is<algebra::Aggregate>(op));
    if (writes && !steps_.empty() && steps_.back().op)
      steps_.push_back({make_barrier(context_, op)});
    if (effect != algebra::Effect::none) first_effect_ = std::min(first_effect_, steps_.size());
    steps_.push_back({make_stage(context_, relation_.subspan(at)), &op});
    // The probe that follows a MERGE must see all of its rows, also before a LIMIT.
    const auto is_after_merge = [this](std::size_t position) {
      return position > 0 && position < relation_.size() &&
             algebra::is<algebra::Merge>(relation_[position - 1]) &&
             algebra::probe_of(relation_[position]) != nullptr;
    };
    if (writes ? !is_after_merge(at + 1) : is_after_merge(at))
      steps_.push_back({make_barrier(context_, op)});
  }
}

bool Pipeline::restart_after(const Error& error) {
  if (!may_restart_ || !spill::is_memory_error(error) || spill::count_operators(relation_) == 0)
    return false;
  for (Step& step : steps_) step.stage.reset();  // a segment's threads end before its sink
  steps_.clear();
  input_bytes_ = 0;
  memory_.clear();
  for (const Operator& op : relation_) {
    algebra::visit_all(op, {[this](const Operator& each) {
                         if (algebra::is<algebra::Join>(each)) context_.join_tables[&each].reset();
                         if (runs_once_) context_.measured.erase(&each);
                       }});
  }
  for (std::size_t i = older_threads_; runs_once_ && i < context_.thread_contexts.size(); ++i) {
    for (auto& entry : context_.thread_contexts[i]->join_tables) entry.second.reset();
  }
  if (first_effect_ != SIZE_MAX && context_.request.effects)
    context_.request.effects->staged = restart_effects_;
  context_.spilling.is_on = true;
  make_steps();
  start(std::exchange(restart_argument_, {}));
  return true;
}

void Pipeline::start(Batch argument) {
  for (Step& step : steps_) step.stage->reset(argument);
  if (may_restart_) restart_argument_ = argument;
  if (first_effect_ != SIZE_MAX && context_.request.effects)
    restart_effects_ = context_.request.effects->staged;
  has_returned_rows_ = false;
  argument_ = std::move(argument);
  source_ = 0;
}

Status Pipeline::count_input(Step& step, std::uint64_t bytes) {
  input_bytes_ += bytes - std::exchange(step.input_bytes, bytes);
  return memory_.resize(input_bytes_);
}

double Pipeline::rows_ahead(std::size_t first, std::size_t end, double more_input) const {
  for (std::size_t at = first; at < end; ++at) {
    more_input = std::min(steps_[at].stage->rows_ahead(more_input), 1e18);
  }
  return more_input;
}

Status Pipeline::check_room(std::size_t position, std::size_t bytes_per_row) {
  if (bytes_per_row == 0) return Unit{};
  const double bytes = rows_ahead(source_, position, 0) * static_cast<double>(bytes_per_row);
  const auto needed = static_cast<std::uint64_t>(std::min(bytes, 1e18));
  const Operator* const op = position < steps_.size() ? steps_[position].op : nullptr;
  const bool is_on_disk = op != nullptr && (is_external_ || algebra::is<algebra::Distinct>(*op));
  return is_on_disk ? spill::check_disk_room(context_, needed) : context_.budget.check_room(needed);
}

void Pipeline::measure(const Operator& op, std::size_t rows) {
  constexpr std::size_t kWorkPerBatch = 64;
  context_.work += rows + kWorkPerBatch;
  ++context_.counters().batches;
  if (!context_.request.wants_profile) return;
  context_.measured[&op].rows += rows;
  ++context_.measured[&op].batches;
}

Result<Counts> Pipeline::count(const Batch& argument) {
  const Step& step = steps_.front();
  BRAID_TRY(step.stage->push(argument));
  BRAID_ASSIGN(Counts counts, step.stage->counts());
  const auto unmatched =
      context_.request.wants_profile ? std::count(counts.begin(), counts.end(), 0) : 0;
  measure(*step.op, counts.size() - static_cast<std::size_t>(unmatched));
  return counts;
}

Status Pipeline::push(std::size_t position, Batch batch) {
  Step& step = steps_[position];
  BRAID_TRY(context_.budget.poll());
  if (batch.size > 1) BRAID_TRY(count_input(step, batch.bytes()));
  BRAID_TRY(step.stage->push(std::move(batch)));
  if (++step.batches % kBatchesBetweenForecasts == 0)
    BRAID_TRY(check_room(position, step.stage->bytes_per_row()));
  if (position > 0 && (position > first_effect_ || !step.stage->is_satisfied())) return Unit{};
  source_ = position;
  return step.stage->finish();
}

Result<Batch> Pipeline::next() {
  Result<Batch> batch = advance();
  if (!batch && !has_returned_rows_ && restart_after(batch.error())) batch = advance();
  has_returned_rows_ = true;
  return batch;
}

Result<Batch> Pipeline::advance() {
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
      measure(*step.op, batch.size);
    }
    if (batch.size == 0 && at > source_) {
      --at;
    } else if (++at == steps_.size()) {
      BRAID_TRY(context_.budget.step(batch.size));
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
