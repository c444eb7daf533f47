// SPDX-License-Identifier: Apache-2.0
// Runs optimize, backup and cleanup at intervals on each graph of which this server is the writer.
// Layer: pipeline. Threads: any.
#pragma once

#include <atomic>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "base/env/mutex.h"
#include "base/env/worker.h"
#include "server/cluster/cluster.h"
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
  struct BackupTotals {
    std::string incarnation;
    std::uint64_t failures = 0;
    /// Milliseconds since 1970; 0 if none has succeeded since the server started.
    std::int64_t last_success_ms = 0;
  };
  /// By tenant and graph. Both are empty for the catalog.
  using Backups = std::map<std::pair<std::string, std::string>, BackupTotals>;

  /// A run concerns one graph.
  struct Totals {
    std::atomic<std::uint64_t> runs = 0;
    std::atomic<std::uint64_t> failures = 0;
    std::atomic<std::uint64_t> bytes_removed = 0;
    std::atomic<std::uint64_t> records_truncated = 0;
    mutable env::Mutex mutex;
    Backups backups BRAID_GUARDED_BY(mutex);
  };

  Retention(cluster::Cluster& graphs, RetentionPolicy policy, EventLog& events);
  /// The first round begins at once, so that frequent restarts cannot postpone it.
  void start();
  /// Waits for the current run.
  void stop();
  const Totals& totals() const { return totals_; }

 private:
  void run_round();
  void visit(const cluster::GraphStatus& status);
  void run(const cluster::GraphStatus& listed, const cluster::ServedGraph& served);
  /// Updates the metrics and the log. An empty `graph` is the catalog.
  Status note_backup(const cluster::GraphStatus& graph,
                     const Result<cluster::PlacedBackup>& outcome);

  cluster::Cluster& cluster_;
  const RetentionPolicy policy_;
  EventLog& events_;
  Totals totals_;
  std::atomic<bool> is_stopping_ = false;
  std::unique_ptr<env::Job> job_;
};

}  // namespace braid::server
