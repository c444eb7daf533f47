// SPDX-License-Identifier: Apache-2.0
#include "server/pipeline/metrics.h"

#include <fmt/format.h>

namespace braid::server {

void Metrics::count(const Route* route, int status, std::int64_t duration_ns) {
  const double seconds = static_cast<double>(duration_ns) / 1e9;
  std::size_t bucket = 0;
  while (bucket < kBucketSeconds.size() && seconds > kBucketSeconds[bucket]) ++bucket;
  const env::Lock lock(mutex_);
  Counts& counts = routes_[route];
  ++counts.statuses[status];
  ++counts.buckets[bucket];
  counts.seconds += seconds;
}

std::string Metrics::text() const {
  constexpr std::string_view kTotal = "braid_http_requests_total";
  constexpr std::string_view kDuration = "braid_http_request_duration_seconds";
  std::string totals = fmt::format("# HELP {0} Finished requests.\n# TYPE {0} counter\n", kTotal);
  std::string durations =
      fmt::format("# HELP {0} Time to serve a request.\n# TYPE {0} histogram\n", kDuration);
  const env::Lock lock(mutex_);
  for (const auto& [route, counts] : routes_) {
    const std::string label = fmt::format("route=\"{}\"", route == nullptr ? "none" : route->name);
    for (const auto& [status, requests] : counts.statuses) {
      totals += fmt::format("{}{{{},status=\"{}\"}} {}\n", kTotal, label, status, requests);
    }
    std::uint64_t sum = 0;
    for (std::size_t i = 0; i < counts.buckets.size(); ++i) {
      sum += counts.buckets[i];
      durations += fmt::format(
          "{}_bucket{{{},le=\"{}\"}} {}\n", kDuration, label,
          i < kBucketSeconds.size() ? fmt::format("{}", kBucketSeconds[i]) : "+Inf", sum);
    }
    durations += fmt::format("{0}_sum{{{1}}} {2}\n{0}_count{{{1}}} {3}\n", kDuration, label,
                             counts.seconds, sum);
  }
  return totals + durations;
}

}  // namespace braid::server
