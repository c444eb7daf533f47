// SPDX-License-Identifier: Apache-2.0
#include "server/pipeline/retention.h"

#include <algorithm>
#include <set>
#include <string>
#include <tuple>
#include <utility>

#include <fmt/format.h>

#include "base/env/env.h"
#include "braid/work.h"
#include "engine/core/holder_text.h"
#include "server/cluster/administration.h"
#include "server/cluster/backups.h"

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

Retention::Retention(cluster::Cluster& graphs, RetentionPolicy policy, EventLog& events)
    : cluster_(graphs), policy_(std::move(policy)), events_(events) {}

void Retention::start() {
  if (policy_.interval_ms == 0) return;
  job_ = env::real_env().workers.start("retention", [this] {
    run_round();
    return env::NextStep::after_ms(policy_.interval_ms);
  });
  job_->wake();
}

void Retention::stop() {
  is_stopping_ = true;
  job_.reset();
}

void Retention::run_round() {
  const std::vector<cluster::GraphStatus> listed = cluster_.statuses();
  for (const cluster::GraphStatus& status : listed) visit(status);
  if (policy_.backups.empty() || is_stopping_) return;
  // After the graphs, so that its policies are not older than their data.
  if (const auto catalog = cluster_.administration().catalog_graph())
    std::ignore = note_backup({}, cluster::back_up_catalog(policy_.backups, *catalog));
  // That backup of the catalog may name graphs that were created during the round.
  std::set<Backups::key_type> current{Backups::key_type()};
  for (const cluster::GraphStatus& status : cluster_.statuses()) {
    current.emplace(status.tenant, status.name);
    if (std::ranges::count(listed, status.incarnation, &cluster::GraphStatus::incarnation) == 0)
      visit(status);
  }
  const env::Lock lock(totals_.mutex);
  std::erase_if(totals_.backups, [&](const auto& entry) { return !current.contains(entry.first); });
}

// Each graph is looked up in its turn, because a round can outlast a handle.
void Retention::visit(const cluster::GraphStatus& status) {
  if (is_stopping_) return;
  const auto served = cluster_.find(status.tenant, status.name);
  if (!served) {
    if (!policy_.backups.empty() && served.error().code() != ErrorCode::not_found)
      std::ignore = note_backup(status, status.failure.value_or(served.error()));
  } else if (!(*served)->is_writer) {
    const env::Lock lock(totals_.mutex);
    totals_.backups.erase({status.tenant, status.name});
  } else if (status.incarnation.empty() || (*served)->path == status.path) {
    run(status, **served);  // otherwise it is a new incarnation, which has its own turn
  }
}

Status Retention::note_backup(const cluster::GraphStatus& graph,
                              const Result<cluster::PlacedBackup>& outcome) {
  const std::string name = graph.name.empty() ? "the catalog" : graph.name;
  if (outcome) {
    for (const Error& finding : outcome->report.findings)
      events_.add("warning", "backup_damaged", name + ": " + to_string(finding));
    events_.add(
        "info", "backup",
        fmt::format("{}: backup {} in {}", name, outcome->report.backup.number, outcome->place));
  } else {
    events_.add("error", "backup_failed", name + ": " + to_string(outcome.error()));
  }
  const env::Lock lock(totals_.mutex);
  BackupTotals& counts = totals_.backups[{graph.tenant, graph.name}];
  if (counts.incarnation != graph.incarnation) counts = {graph.incarnation};
  if (!outcome) {
    counts.failures += 1;
    return outcome.error();
  }
  counts.last_success_ms = env::real_env().clock.now_ms();
  return Unit{};
}

void Retention::run(const cluster::GraphStatus& listed, const cluster::ServedGraph& served) {
  Graph graph = served.graph;
  Status status = Unit{};
  if (const auto optimized = graph.optimize(); !optimized) status = optimized.error();
  Status saved = Unit{};
  if (!policy_.backups.empty())
    saved = note_backup(listed, cluster::back_up_served(policy_.backups, listed, graph));
  if (!saved) {
    status = saved;
  } else if (policy_.work_ms) {
    if (Status pruned = prune_work_items(graph, *policy_.work_ms); !pruned)
      status = std::move(pruned);
  }
  const CleanupOptions cleanup = saved ? policy_.cleanup : CleanupOptions{};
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
    if (!cleaned->held_by.empty())
      events_.add("info", "retention_held",
                  served.name + ": " + engine::summarise_holders(cleaned->held_by));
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
