// SPDX-License-Identifier: Apache-2.0
// What the metrics and the log say about the graphs' files and their background maintenance.
// Layer: pipeline. Threads: any; log_failures() on one thread.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <utility>

#include "base/env/clock.h"
#include "base/env/mutex.h"
#include "server/cluster/cluster.h"
#include "server/pipeline/event_log.h"

namespace braid::server {

class StorageWatch {
 public:
  explicit StorageWatch(const env::Clock& clock) : clock_(clock) {}

  /// A measurement visits every file, so it is reused for 30 seconds, or for a hundred times as
  /// long as it took.
  std::uint64_t disk_bytes(const std::string& directory) BRAID_EXCLUDES(mutex_);
  /// Logs the last error of each task that has failed since the previous call.
  void log_failures(const cluster::Cluster& graphs, EventLog& events);

 private:
  struct Measurement {
    std::uint64_t bytes = 0;
    std::int64_t expires_ns = 0;
  };

  const env::Clock& clock_;
  env::Mutex mutex_;
  std::map<std::string, Measurement> measured_ BRAID_GUARDED_BY(mutex_);
  /// By the graph's path and the task.
  std::map<std::pair<std::string, std::string_view>, std::uint64_t> logged_counts_;
};

}  // namespace braid::server
