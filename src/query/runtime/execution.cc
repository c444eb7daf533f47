// SPDX-License-Identifier: Apache-2.0
#include "query/runtime/execution.h"

#include <algorithm>

#include <fmt/format.h>

#include "query/datum/kernel.h"
#include "query/plan/analysis.h"
#include "query/runtime/graph/staging.h"

namespace braid::runtime {
namespace {

/// A row without its values, and the room that a growing result keeps for it.
constexpr std::uint64_t kRowBytes = 96;
/// next() returns fewer rows than a batch if they are larger than this.
constexpr std::uint64_t kFetchedBytesMax = std::uint64_t{1} << 20U;

/// A small list of nodes can stand for a very large value, so these are counted as they are read.
Result<Value> cell_of(const Datum& cell, Context& context) {
  const bool has_element_ids = context.request.has_bolt_results;
  const auto whole = [&](Element element) {
    if (context.recorder) context.recorder->note_all_read(element, algebra::Use::returned);
    return context.graph.element_value(element, has_element_ids);
  };
  if (cell.is_element()) return whole(cell.bits());
  std::uint64_t bytes = 0;
  return datum::to_value(cell, [&](const Datum& element) -> Result<Value> {
    BRAID_ASSIGN(Value value, whole(element.bits()));
    bytes += size_of(value);
    BRAID_TRY(context.budget.admit(bytes));
    return value;
  });
}

/// Returns the size of the cell. The common types are constructed in place.
Result<std::uint64_t> append_result_cell(const Datum& cell,
                                         const algebra::Statement::Output& output, Context& context,
                                         std::vector<Value>& row) {
  if (!output.convert && cell.is(Type::integer)) {
    row.emplace_back(cell.bits());
    return sizeof(Value);
  }
  if (!output.convert && cell.is(Type::string)) {
    row.emplace_back(std::string(cell.text()));
    return sizeof(Value) + cell.text().size();
  }
  Result<Value> value = cell_of(cell, context);
  if (!value) return std::move(value).error();
  if (output.convert) return size_of(row.emplace_back(output.convert(*std::move(value))));
  return size_of(row.emplace_back(*std::move(value)));
}

void build_views_in_background(const algebra::Relation& relation, const Source& source) {
  algebra::visit_all(relation, {[&](const Operator& op) {
                       for (const TableId table : algebra::tables_of(op))
                         source.views.make_beside(table, source.image, source.keeps_image);
                     }});
}

}  // namespace

Execution::Execution(const algebra::Statement& plan, Source source, Request request)
    : plan_(plan),
      context_(std::move(source), std::move(request), plan),
      pipeline_(context_, plan.relation, /*runs_once=*/true),
      result_memory_(context_.budget),
      are_parameters_fit_(context_.evaluator.check_parameters(plan.relation)) {
  if (context_.writer && algebra::writes(plan.relation)) context_.evaluator.watch_comparisons();
  pipeline_.start({1});
  if (context_.request.has_bolt_results && context_.request.limits.time_ms != 0)
    skipped_until_ns_ = context_.request.clock.steady_ns();
}

// Other threads compute ahead during a pause, and poll the budget until their queue is full. They
// get one more time limit in advance, so only a thread that works for all of it fails.
void Execution::pause_clock() {
  if (!skipped_until_ns_) return;
  constexpr std::uint64_t kLongestMs = std::uint64_t{1} << 40U;
  const std::int64_t advance_ns =
      static_cast<std::int64_t>(std::min(context_.request.limits.time_ms, kLongestMs)) * 1'000'000;
  context_.budget.skip_time(advance_ns);
  skipped_until_ns_ = context_.request.clock.steady_ns() + advance_ns;
}

void Execution::resume_clock() {
  if (!skipped_until_ns_) return;
  const std::int64_t now_ns = context_.request.clock.steady_ns();
  context_.budget.skip_time(now_ns - std::exchange(*skipped_until_ns_, now_ns));
}

void Execution::note_failure(const Error& error) {
  // Otherwise a query with a short time limit would start the same work, and fail, every time.
  if (error.code() == ErrorCode::deadline_exceeded && context_.graph.context().has_unfinished_view)
    build_views_in_background(plan_.relation, context_.source);
}

Status Execution::read_batches(const BatchReader& read) {
  BRAID_TRY(are_parameters_fit_);
  Status done = read(plan_, context_, pipeline_);
  if (!done && pipeline_.restart_after(done.error())) done = read(plan_, context_, pipeline_);
  BRAID_TRY(context_.graph.damage());
  if (!done) note_failure(done.error());
  return done;
}

Status Execution::fetch(Rows& out) {
  BRAID_TRY(context_.budget.poll());
  while (batch_row_ == batch_.size || plan_.outputs.empty()) {
    auto next = pipeline_.next();
    if (!next) note_failure(next.error());
    BRAID_ASSIGN(batch_, std::move(next));
    batch_row_ = 0;
    if (batch_.size == 0) return Unit{};
    if (!plan_.outputs.empty()) result_rows_ += batch_.size;
  }
  if (const std::uint64_t limit = context_.request.rows_max; limit != 0 && result_rows_ > limit) {
    return Error(ErrorCode::resource_limit, "the result has more rows than allowed; add a limit")
        .with("resource", "query_rows")
        .with("limit", limit);
  }
  if (out.empty()) out.reserve(batch_.size - batch_row_);
  constexpr std::uint64_t kUncountedBytesMax = 4096;
  std::uint64_t uncounted = 0;
  Datum scratch;
  const env::ReadAhead ahead([this] {
    env::ReadAhead::Reads reads;
    for (const algebra::Statement::Output& output : plan_.outputs)
      context_.graph.plan_reads(*batch_.column(output.slot), std::nullopt, reads);
    return reads;
  });
  for (std::uint64_t total = 0; batch_row_ < batch_.size && total < kFetchedBytesMax;
       ++batch_row_) {
    std::vector<Value>& row = out.emplace_back();
    row.reserve(plan_.outputs.size());
    for (const algebra::Statement::Output& output : plan_.outputs) {
      const Datum& cell = borrow(*batch_.column(output.slot), batch_row_, scratch);
      BRAID_ASSIGN(std::uint64_t bytes, append_result_cell(cell, output, context_, row));
      if (row.size() == 1) bytes += kRowBytes;
      total += bytes;
      uncounted += bytes;
      if (uncounted > kUncountedBytesMax)
        BRAID_TRY(result_memory_.grow(std::exchange(uncounted, 0)));
    }
  }
  return result_memory_.grow(uncounted);
}

Status Execution::fetch_or_restart(Rows& out) {
  BRAID_TRY(are_parameters_fit_);
  Status fetched = fetch(out);
  BRAID_TRY(context_.graph.damage());
  if (fetched || has_returned_rows_ || !pipeline_.restart_after(fetched.error())) return fetched;
  out = Rows();
  batch_ = {};
  result_rows_ = batch_row_ = 0;
  result_memory_.clear();
  fetched = fetch(out);
  BRAID_TRY(context_.graph.damage());
  return fetched;
}

Result<Rows> Execution::next() {
  Rows rows;
  resume_clock();
  BRAID_TRY(fetch_or_restart(rows));
  pause_clock();
  has_returned_rows_ = true;
  result_memory_.clear();
  return rows;
}

Result<Rows> Execution::collect() {
  Rows rows;
  resume_clock();
  for (std::uint64_t batches = 1;; ++batches) {
    BRAID_TRY(fetch_or_restart(rows));
    if (batch_.size == 0) return rows;
    if (batches % kBatchesBetweenForecasts != 0 || context_.request.rows_max != 0) continue;
    BRAID_TRY(pipeline_.check_room(kRowBytes + plan_.outputs.size() * sizeof(Value)));
  }
}

Result<table::BuiltChanges> Execution::changes(table::MutationBuilder builder,
                                               const env::Crew& crew) {
  BRAID_TRY(context_.evaluator.check_comparisons());
  if (context_.writer) BRAID_TRY(context_.writer->check_deleted_nodes());
  auto staged = stage_changes(context_.graph, context_.recorder ? &*context_.recorder : nullptr,
                              std::move(builder), crew);
  BRAID_TRY(context_.graph.damage());
  if (staged && context_.writer) staged->merged_patterns = context_.writer->take_patterns();
  return staged;
}

std::vector<algebra::PlanStep> Execution::profile() {
  const bool is_restricted = context_.source.image.is_restricted();
  const auto annotate = [&](const Operator& op, algebra::PlanStep& step) {
    const Measured& run = context_.measured[&op];
    step.rows = run.rows;
    step.text += fmt::format("{} rows", run.rows);
    if (is_restricted) return;  // batches depend on hidden rows
    step.text += fmt::format(" in {} batches", run.batches);
    if (run.extra_threads != 0) step.text += fmt::format(" on {} threads", run.extra_threads + 1);
    if (run.spilled_bytes != 0) step.text += fmt::format(", {} bytes spilled", run.spilled_bytes);
  };
  return algebra::plan_steps(plan_, context_.graph.schema(), is_restricted, annotate);
}

}  // namespace braid::runtime
