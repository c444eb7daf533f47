// SPDX-License-Identifier: Apache-2.0
// Counts requests by route, for Prometheus. No label names a tenant, an actor or a graph.
// Layer: pipeline. Threads: any.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <string>

#include "base/env/mutex.h"
#include "server/pipeline/call.h"

namespace braid::server {

class Metrics {
 public:
  /// `route` is null if none matched.
  void count(const Route* route, int status, std::int64_t duration_ns);
  /// In the text exposition format.
  std::string text() const;

 private:
  static constexpr std::array kBucketSeconds = {0.0001, 0.0005, 0.001, 0.005, 0.01, 0.05,
                                                0.1,    0.5,    1.0,   5.0,   10.0, 60.0};
  struct Counts {
    std::map<int, std::uint64_t> statuses;
    std::array<std::uint64_t, kBucketSeconds.size() + 1> buckets = {};
    double seconds = 0;
  };
  mutable env::Mutex mutex_;
  std::map<const Route*, Counts> routes_ BRAID_GUARDED_BY(mutex_);
};

}  // namespace braid::server
