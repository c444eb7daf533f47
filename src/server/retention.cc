// SPDX-License-Identifier: Apache-2.0
#include "server/retention.h"

#include <set>
#include <string>
#include <utility>

#include <fmt/format.h>

#include "braid/backup.h"
#include "braid/work.h"
#include "env/env.h"

namespace braid::server {
namespace {

Status prune_work_items(const Graph& graph, std::int64_t older_than_ms) {
  BRAID_ASSIGN(const auto queues, work::stats(graph));
  std::set<std::string> tenants;
  for (const work::QueueStats& queue : queues) tenants.insert(queue.tenant);
  const work::PruneOptions options{.older_than_ms = static_cast<std::uint64_t>(older_than_ms),
                                   .actor = "retention"};
  for (const std::string& tenant : tenants) BRAID_TRY(work::Queues(graph, tenant).prune(options));
  return Unit{};
}

}  // namespace

Retention::Retention(const cluster::Cluster& graphs, RetentionPolicy policy, EventLog& events)
    : cluster_(graphs), policy_(std::move(policy)), events_(events) {}

void Retention::start() {
  if (policy_.interval_ms == 0) return;
  job_ = env::real_env().workers.start("retention", [this] {
    // Each graph is looked up in its turn, because a round can outlast a handle.
    for (const cluster::GraphStatus& status : cluster_.statuses()) {
      const auto served = cluster_.find(status.tenant, status.name);
      if (served && (*served)->is_writer && !is_stopping_) run(**served);
    }
    return env::NextStep::after_ms(policy_.interval_ms);
  });
  job_->wake();
}

void Retention::stop() {
  is_stopping_ = true;
  job_.reset();
}

void Retention::run(const cluster::ServedGraph& served) {
  Graph graph = served.graph;
  Status status = policy_.work_ms ? prune_work_items(graph, *policy_.work_ms) : Status(Unit{});
  if (const auto optimized = graph.optimize(); !optimized) status = optimized.error();
  CleanupOptions cleanup = policy_.cleanup;
  if (!policy_.backups.empty()) {
    const auto saved = backup_graph(
        graph, fmt::format("{}{}{}/{}", policy_.backups, policy_.backups.ends_with('/') ? "" : "/",
                           served.tenant, served.name));
    if (!saved) {
      status = saved.error();
      cleanup = {};
    }
  }
  // Also after a failure: on a full disk, only cleanup can make space.
  const auto cleaned = graph.cleanup(cleanup);
  if (cleaned) {
    totals_.bytes_removed += cleaned->bytes_removed;
    totals_.records_truncated += cleaned->records_truncated;
    events_.add(
        "info", "retention",
        fmt::format("{}: removed {} files and {} bytes, truncated {} records{}", served.name,
                    cleaned->files_removed, cleaned->bytes_removed, cleaned->records_truncated,
                    cleaned->kept_for_reader ? "; a reader keeps older history" : ""));
  } else {
    status = cleaned.error();
  }
  if (!status) {
    ++totals_.failures;
    events_.add("error", "retention_failed", served.name + ": " + to_string(status.error()));
  }
  ++totals_.runs;
}

}  // namespace braid::server
