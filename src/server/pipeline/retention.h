// SPDX-License-Identifier: Apache-2.0
// Runs optimize, backup and cleanup on each graph of which this server is the writer. A graph's
// round is due an interval after its last success, whichever server had it
// (cluster/retention_record.h).
// Layer: pipeline. Threads: any.
#pragma once

#include <atomic>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/env/mutex.h"
#include "base/env/worker.h"
#include "server/cluster/cluster.h"
#include "server/cluster/retention_record.h"
#include "server/pipeline/event_log.h"

namespace braid::cluster {
struct PlacedBackup;
}  // namespace braid::cluster

namespace braid::server {

struct RetentionPolicy {
  /// From the end of one round to the start of the next. 0: never.
  std::int64_t interval_ms = 0;
  CleanupOptions cleanup = {};
  /// How long work items are kept after they end; by default for ever.
  std::optional<std::int64_t> work_ms = {};
  /// Empty, or the directory or S3 prefix below which each graph is backed up before its cleanup.
  std::string backups = {};
};

class Retention {
 public:
  /// A run concerns one graph.
  struct Totals {
    std::atomic<std::uint64_t> runs = 0;
    std::atomic<std::uint64_t> failures = 0;
    std::atomic<std::uint64_t> bytes_removed = 0;
    std::atomic<std::uint64_t> records_truncated = 0;
  };
  struct Successes {
    /// Both are empty for the catalog.
    std::string tenant;
    std::string graph;
    /// Milliseconds since 1970, or 0 if no success is known.
    std::int64_t round_ms = 0;
    std::int64_t backup_ms = 0;
    /// Since this server became the writer.
    std::uint64_t backup_failures = 0;
  };

  Retention(cluster::Cluster& graphs, RetentionPolicy policy, EventLog& events);
  void start();
  /// Waits for the current run.
  void stop();

  bool has_backups() const { return !policy_.backups.empty(); }
  const Totals& totals() const { return totals_; }
  /// Has an entry for each graph that this server is now responsible for, even during a long run.
  std::vector<Successes> successes() BRAID_EXCLUDES(mutex_);

 private:
  /// The tenant and the graph. Both are empty for the catalog.
  using Name = std::pair<std::string, std::string>;

  struct Schedule {
    cluster::GraphStatus status;
    const cluster::SharedGraph* shared = nullptr;
    /// The epoch of this server's lease. In another epoch, the record must be read again.
    std::uint64_t epoch = 0;
    cluster::RetentionRecord record = {};
    /// Whether the destination was asked for the backup of the record.
    bool is_confirmed = false;
    std::uint64_t backup_failures = 0;
    /// Since the last success. If there are any, the round is due at `retry_ns`.
    std::uint64_t failed_rounds = 0;
    std::int64_t retry_ns = 0;
  };

  static bool is_same_term(const Schedule& left, const Schedule& right);
  /// Follows promotions, demotions and changes of the cluster.
  void update_schedules() BRAID_REQUIRES(mutex_);
  /// The graphs that need attention, the most overdue first.
  std::vector<Name> pending_graphs() BRAID_EXCLUDES(mutex_);
  // Only the job changes a schedule. It works on a copy, so that it holds no lock meanwhile.
  std::optional<Schedule> schedule_of(const Name& name) BRAID_EXCLUDES(mutex_);
  void keep(const Schedule& schedule) BRAID_EXCLUDES(mutex_);

  std::string settings_of(const cluster::GraphStatus& status) const;
  bool is_in_future(std::int64_t time_ms) const;
  bool is_due(const Schedule& schedule) const;
  /// Makes the round due if the destination lacks the recorded backup.
  void confirm_backup(Schedule& schedule) BRAID_EXCLUDES(mutex_);

  /// Runs the round of a graph if it is due. Returns whether it has made a backup.
  bool visit(const Name& name) BRAID_EXCLUDES(mutex_);
  void visit_catalog(bool has_new_backups) BRAID_EXCLUDES(mutex_);
  bool has_graph_backup_since(std::int64_t time_ms) BRAID_EXCLUDES(mutex_);
  Status run(Schedule& schedule, const cluster::ServedGraph& served) BRAID_EXCLUDES(mutex_);
  /// Updates the schedule and the log.
  Status note_backup(Schedule& schedule, const Result<cluster::PlacedBackup>& outcome)
      BRAID_EXCLUDES(mutex_);
  /// Stores what has succeeded, and schedules the next attempt if the round has failed.
  void end_round(Schedule& schedule, bool is_success, std::int64_t started_ns, bool has_new_backup)
      BRAID_EXCLUDES(mutex_);

  cluster::Cluster& cluster_;
  const RetentionPolicy policy_;
  EventLog& events_;
  Totals totals_;
  env::Mutex mutex_;
  std::map<Name, Schedule> schedules_ BRAID_GUARDED_BY(mutex_);
  std::atomic<bool> is_stopping_ = false;
  std::unique_ptr<env::Job> job_;
};

}  // namespace braid::server
