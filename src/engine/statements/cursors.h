// SPDX-License-Identifier: Apache-2.0
// The open cursors of a graph. A cursor keeps cleanup from removing its snapshot, so one that
// stays idle for too long is closed in the background.
// Threads: any; each cursor is read by one thread at a time.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "base/env/env.h"
#include "base/env/mutex.h"
#include "braid/graph_types.h"
#include "braid/warning.h"

namespace braid::engine {

class GraphCore;
class QueryRun;
class SnapshotCore;
struct QueryText;

class CursorCore {
 public:
  static Result<std::unique_ptr<CursorCore>> open(std::shared_ptr<const SnapshotCore> snapshot,
                                                  const QueryText& query,
                                                  const Parameters& parameters,
                                                  const QueryOptions& options);
  CursorCore(std::shared_ptr<const SnapshotCore> snapshot, std::unique_ptr<QueryRun> run,
             std::uint64_t idle_ms_max);
  ~CursorCore();

  const std::vector<std::string>& columns() const { return columns_; }
  Result<std::vector<std::vector<Value>>> next();
  const std::vector<Warning>& warnings() const { return warnings_; }
  /// QueryResult::plan, after the last row.
  const std::vector<QueryResult::PlanStep>& plan() const { return plan_; }
  /// Requires: no other call is under way.
  void expire();

 private:
  void close(Status outcome);

  /// Outlives the snapshot, so that the background job never destroys its own graph.
  const std::shared_ptr<GraphCore> graph_;
  std::shared_ptr<const SnapshotCore> snapshot_;
  std::unique_ptr<QueryRun> run_;
  const std::vector<std::string> columns_;
  const std::uint64_t idle_ms_max_;
  std::vector<Warning> warnings_;
  std::vector<QueryResult::PlanStep> plan_;
  Status outcome_ = Unit{};
};

class IdleCursors {
 public:
  explicit IdleCursors(env::Env& env) : env_(env) {}

  /// The cursor expires unless it is removed within that time. 0: never.
  void add(CursorCore& cursor, std::uint64_t idle_ms_max) BRAID_EXCLUDES(mutex_);
  void remove(CursorCore& cursor) BRAID_EXCLUDES(mutex_);

 private:
  env::NextStep expire_due() BRAID_EXCLUDES(mutex_);

  env::Env& env_;
  env::Mutex mutex_;
  std::map<CursorCore*, std::int64_t> deadlines_ns_ BRAID_GUARDED_BY(mutex_);
  std::int64_t next_step_ns_ BRAID_GUARDED_BY(mutex_) = env::kNever;
  /// Started for the first cursor.
  std::unique_ptr<env::Job> job_ BRAID_GUARDED_BY(mutex_);
};

}  // namespace braid::engine
