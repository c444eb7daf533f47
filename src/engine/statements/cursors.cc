// SPDX-License-Identifier: Apache-2.0
#include "engine/statements/cursors.h"

#include <algorithm>

#include "engine/core/graph_core.h"
#include "engine/core/guarded.h"
#include "engine/statements/query_run.h"

namespace braid::engine {

Result<std::unique_ptr<CursorCore>> CursorCore::open(std::shared_ptr<const SnapshotCore> snapshot,
                                                     const QueryText& query,
                                                     const Parameters& parameters,
                                                     const QueryOptions& options) {
  BRAID_ASSIGN(auto run, QueryRun::start(*snapshot, query, parameters, options));
  auto cursor =
      std::make_unique<CursorCore>(std::move(snapshot), std::move(run), options.idle_ms_max);
  cursor->graph_->slot<IdleCursors>(cursor->graph_->env()).add(*cursor, options.idle_ms_max);
  return cursor;
}

CursorCore::CursorCore(std::shared_ptr<const SnapshotCore> snapshot, std::unique_ptr<QueryRun> run,
                       std::uint64_t idle_ms_max)
    : graph_(snapshot->core()),
      snapshot_(std::move(snapshot)),
      run_(std::move(run)),
      columns_(run_->columns()),
      idle_ms_max_(idle_ms_max) {}

CursorCore::~CursorCore() {
  if (idle_ms_max_ != 0) graph_->slot<IdleCursors>(graph_->env()).remove(*this);
}

void CursorCore::close(Status outcome) {
  run_.reset();
  snapshot_.reset();
  outcome_ = std::move(outcome);
}

void CursorCore::expire() {
  close(Error(ErrorCode::deadline_exceeded, "the cursor was idle for too long; run the query again")
            .with("resource", "cursor_idle_ms")
            .with("limit", idle_ms_max_));
}

Result<runtime::Rows> CursorCore::next() {
  if (idle_ms_max_ != 0) graph_->slot<IdleCursors>(graph_->env()).remove(*this);
  BRAID_TRY(outcome_);
  if (run_ == nullptr) return runtime::Rows();
  auto rows = guarded([this]() -> Result<runtime::Rows> {
    BRAID_TRY(snapshot_->check_not_erased());
    auto some = run_->next();
    warnings_ = run_->warnings();
    if (some && some->empty()) plan_ = run_->plan();
    if (some && !some->empty()) graph_->slot<IdleCursors>(graph_->env()).add(*this, idle_ms_max_);
    return some;
  });
  if (!rows || rows->empty()) close(rows ? Status(Unit{}) : rows.error());
  return rows;
}

void IdleCursors::add(CursorCore& cursor, std::uint64_t idle_ms_max) {
  constexpr std::uint64_t kLongestMs = std::uint64_t{1} << 40U;
  if (idle_ms_max == 0 || idle_ms_max > kLongestMs) return;
  const std::int64_t deadline_ns =
      env_.clock.steady_ns() + static_cast<std::int64_t>(idle_ms_max) * 1'000'000;
  const env::Lock lock(mutex_);
  if (job_ == nullptr) job_ = env_.workers.start("cursors", [this] { return expire_due(); });
  deadlines_ns_[&cursor] = deadline_ns;
  if (deadline_ns >= next_step_ns_) return;
  next_step_ns_ = deadline_ns;
  job_->wake();
}

void IdleCursors::remove(CursorCore& cursor) {
  const env::Lock lock(mutex_);
  deadlines_ns_.erase(&cursor);
}

env::NextStep IdleCursors::expire_due() {
  const std::int64_t now_ns = env_.clock.steady_ns();
  const env::Lock lock(mutex_);
  if (next_step_ns_ <= now_ns) next_step_ns_ = env::kNever;
  for (auto at = deadlines_ns_.begin(); at != deadlines_ns_.end();) {
    if (at->second > now_ns) {
      next_step_ns_ = std::min(next_step_ns_, at->second);
      ++at;
      continue;
    }
    at->first->expire();
    at = deadlines_ns_.erase(at);
  }
  return next_step_ns_ == env::kNever ? env::NextStep::when_woken()
                                      : env::NextStep{next_step_ns_ - now_ns};
}

}  // namespace braid::engine
