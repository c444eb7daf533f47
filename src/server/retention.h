// SPDX-License-Identifier: Apache-2.0
// Runs optimize and cleanup at intervals on each graph of which this server is the writer.
// Layer: server. Threads: any.
#pragma once

#include <atomic>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>

#include "cluster/cluster.h"
#include "env/worker.h"
#include "server/event_log.h"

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

  Retention(const cluster::Cluster& graphs, RetentionPolicy policy, EventLog& events);
  /// The first round begins at once, so that frequent restarts cannot postpone it.
  void start();
  /// Waits for the current run.
  void stop();
  const Totals& totals() const { return totals_; }

 private:
  void run(const cluster::ServedGraph& served);

  const cluster::Cluster& cluster_;
  const RetentionPolicy policy_;
  EventLog& events_;
  Totals totals_;
  std::atomic<bool> is_stopping_ = false;
  std::unique_ptr<env::Job> job_;
};

}  // namespace braid::server
