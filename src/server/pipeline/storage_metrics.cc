// SPDX-License-Identifier: Apache-2.0
#include "server/pipeline/storage_metrics.h"

#include <cstdint>
#include <map>

#include <fmt/format.h>

#include "formats/json/json.h"
#include "server/cluster/shared_graph.h"

namespace braid::server {

std::string storage_metrics(Pipeline& pipeline, std::string_view tenant) {
  std::map<std::string_view, std::string> families;
  const auto add = [&](std::string_view name, std::string_view help, std::uint64_t value,
                       std::string_view labels = {}) {
    std::string& lines = families[name];
    if (lines.empty()) {
      lines = fmt::format("# HELP braid_{0} {1}.\n# TYPE braid_{0} {2}\n", name, help,
                          name.ends_with("_total") ? "counter" : "gauge");
    }
    lines += fmt::format("braid_{}{} {}\n", name, labels, value);
  };
  for (const auto& graph : pipeline.cluster().graphs()) {
    if (graph->shared == nullptr || graph->tenant != tenant) continue;
    const cluster::Placement now = graph->shared->placement();
    const std::string label = fmt::format("{{graph={}}}", json::to_text(graph->name));
    add("writer", "Whether this server is the writer", graph->is_writer ? 1U : 0U, label);
    add("placement_epoch", "The epoch of the writer's lease", now.lease.placement_epoch, label);
    add("storage_up", "Whether the back end answers", now.is_reachable ? 1U : 0U, label);
    add("promotions_total", "Times that this server took over", now.promotions, label);
    add("demotions_total", "Times that this server was deposed", now.demotions, label);
  }
  for (const auto& [kind, count] : storage_requests()) {
    add("storage_requests_total", "Requests to back ends", count,
        fmt::format("{{kind=\"{}\"}}", kind));
  }
  add("forwarded_requests_total", "Requests that another server answered",
      pipeline.forwarder().forwarded_count());
  if (const Retention::Totals* const totals = pipeline.options().retention) {
    add("retention_runs_total", "Runs of the retention policy on a graph", totals->runs);
    add("retention_failures_total", "Runs that failed", totals->failures);
    add("retention_removed_bytes_total", "Bytes that they removed", totals->bytes_removed);
    add("retention_truncated_records_total", "Log records that they truncated",
        totals->records_truncated);
    const env::Lock lock(totals->mutex);
    for (const auto& [name, backups] : totals->backups) {
      const auto seconds = static_cast<std::uint64_t>(backups.last_success_ms / 1000);
      if (name.second.empty()) {
        add("catalog_backup_failures_total", "Backups of the catalog that failed",
            backups.failures);
        add("catalog_backup_last_success_timestamp_seconds", "When one last succeeded", seconds);
      } else if (name.first == tenant) {
        const std::string label = fmt::format("{{graph={}}}", json::to_text(name.second));
        add("backup_failures_total", "Scheduled backups that failed", backups.failures, label);
        add("backup_last_success_timestamp_seconds", "When one last succeeded", seconds, label);
      }
    }
  }
  std::string text;
  for (const auto& family : families) text += family.second;
  return text;
}

}  // namespace braid::server
