// SPDX-License-Identifier: Apache-2.0
#include "server/pipeline/storage_watch.h"

#include <algorithm>

#include <fmt/format.h>

#include "base/env/disk_usage.h"
#include "engine/core/storage_status.h"

namespace braid::server {

std::uint64_t StorageWatch::disk_bytes(const std::string& directory) {
  constexpr std::int64_t kReuseNsMin = 30'000'000'000;
  constexpr std::int64_t kReusePerWork = 100;
  const env::Lock lock(mutex_);
  const std::int64_t began_ns = clock_.steady_ns();
  const auto known = measured_.find(directory);
  if (known != measured_.end() && began_ns < known->second.expires_ns) return known->second.bytes;
  std::erase_if(measured_, [&](const auto& each) { return each.second.expires_ns <= began_ns; });
  const std::uint64_t bytes = env::directory_disk_bytes(directory);
  const std::int64_t ended_ns = clock_.steady_ns();
  measured_[directory] = {bytes,
                          ended_ns + std::max(kReuseNsMin, kReusePerWork * (ended_ns - began_ns))};
  return bytes;
}

void StorageWatch::log_failures(const cluster::Cluster& graphs, EventLog& events) {
  const auto earlier = std::exchange(logged_counts_, {});
  for (const auto& graph : graphs.graphs()) {
    const auto status = engine::storage_status(graph->graph);
    if (!status) continue;
    for (const engine::StorageStatus::Failures& failures : status->failures) {
      if (failures.count == 0) continue;
      const std::pair key(graph->path, failures.task);
      logged_counts_[key] = failures.count;
      const auto logged = earlier.find(key);
      if (logged != earlier.end() && logged->second == failures.count) continue;
      events.add("error", "maintenance_failed",
                 fmt::format("{}: {}: {}", graph->name, failures.task, failures.last_error));
    }
  }
}

}  // namespace braid::server
