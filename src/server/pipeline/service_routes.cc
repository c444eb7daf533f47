// SPDX-License-Identifier: Apache-2.0
// The routes about the server itself: health, readiness, metrics, OpenAPI and where to sign in.

#include <algorithm>
#include <map>
#include <utility>

#include <fmt/format.h>

#include "base/env/cache_memory.h"
#include "base/env/cache_pool.h"
#include "base/env/disk_usage.h"
#include "base/env/heap_watch.h"
#include "base/env/real.h"
#include "engine/core/clock_status.h"
#include "engine/core/storage_status.h"
#include "formats/json/json.h"
#include "server/cluster/shared_graph.h"
#include "server/cluster/watched_policy.h"
#include "server/pipeline/pipeline.h"
#include "server/pipeline/policy_watch.h"
#include "server/pipeline/resource_metadata.h"
#include "storage/directory/graph_directory.h"

namespace braid::server {
namespace {

Status send_health(Call& call) { return call.reply(health_body()); }

/// Of the graphs in shared storage. Readiness is public, so it names none of them.
struct PlacementSummary {
  std::uint64_t writers = 0;
  std::uint64_t readers = 0;
  std::uint64_t unreachable = 0;
  std::uint64_t epoch_max = 0;

  explicit PlacementSummary(const cluster::Cluster& graphs) {
    for (const auto& graph : graphs.graphs()) {
      if (graph->shared == nullptr) continue;
      const cluster::Placement now = graph->shared->placement();
      ++(graph->is_writer ? writers : readers);
      if (!now.is_reachable) ++unreachable;
      epoch_max = std::max(epoch_max, now.lease.placement_epoch);
    }
  }

  Value::Object added_to(Value::Object body) const {
    if (writers + readers == 0) return body;
    const char* const role = writers > 0 ? "writer" : "reader";
    json::set(body, "role", writers > 0 && readers > 0 ? "mixed" : role);
    json::set(body, "placement_epoch", epoch_max);
    Value::Object requests;
    for (const auto& [kind, count] : storage_requests()) json::set(requests, kind, count);
    json::set(body, "storage_requests", std::move(requests));
    return body;
  }
};

/// StartupGate answers while the graphs open, so none is loading here.
Status send_readiness(const Pipeline& pipeline, Call& call) {
  std::uint64_t ready = 0;
  std::uint64_t blocked = 0;
  for (const cluster::GraphStatus& graph : call.cluster().statuses())
    ++(graph.failure ? blocked : ready);
  const PlacementSummary shared(call.cluster());
  ready -= shared.unreachable;
  blocked += shared.unreachable;
  // The route is public, so only the log has the causes.
  Value::List faults;
  const PipelineOptions& options = pipeline.options();
  if (options.authenticator != nullptr && !options.authenticator->check_file())
    faults.emplace_back("identities_invalid");
  const auto rules = call.cluster().default_policy().get();
  const bool is_file_invalid = rules && !rules->validity();
  const std::size_t with_slips =
      options.policies != nullptr ? options.policies->graphs_with_slips() : 0;
  const bool is_ready =
      faults.empty() && !is_file_invalid && (ready > with_slips || blocked + with_slips == 0);
  if (is_file_invalid || with_slips > 0) faults.emplace_back("policy_invalid");
  if (options.policies != nullptr && options.policies->has_unfit_rules())
    faults.emplace_back("row_rule_unfit");
  const char* const status = blocked == 0 && faults.empty() ? "serving" : "degraded";
  Value::Object body = json::object({{"ready", is_ready},
                                     {"status", is_ready ? status : "blocked"},
                                     {"shutdown_grace_seconds", options.shutdown_grace_ms / 1000},
                                     {"served_graph_count", ready + blocked},
                                     {"ready_graph_count", ready},
                                     {"loading_graph_count", 0},
                                     {"blocked_graph_count", blocked}});
  if (!faults.empty()) json::set(body, "faults", std::move(faults));
  return call.reply(shared.added_to(std::move(body)), is_ready ? 200 : 503);
}

std::uint64_t commit_time_ahead_seconds(const cluster::Cluster& graphs, std::string_view tenant) {
  std::uint64_t most_ms = 0;
  for (const auto& served : graphs.graphs()) {
    if (served->tenant != tenant) continue;
    if (const auto ahead_ms = engine::commit_time_ahead_ms(served->graph))
      most_ms = std::max(most_ms, *ahead_ms);
  }
  return most_ms / 1000;
}

/// tools/reference/metrics.py reads the names and the help from the calls of `add` and `gauge`.
std::string metric_head(std::string_view name, std::string_view help) {
  return fmt::format("# HELP braid_{0} {1}.\n# TYPE braid_{0} {2}\n", name, help,
                     name.ends_with("_total") ? "counter" : "gauge");
}

/// Calls `add` with the name, the help, the value and any labels of each sample.
template <class Add>
void add_retention_metrics(Retention& retention, std::string_view tenant, const Add& add) {
  const Retention::Totals& totals = retention.totals();
  add("retention_runs_total", "Runs of the retention policy on a graph", totals.runs);
  add("retention_failures_total", "Runs of the retention policy that failed", totals.failures);
  add("retention_removed_bytes_total", "Bytes that the retention policy removed",
      totals.bytes_removed);
  add("retention_truncated_records_total", "Log records that the retention policy truncated",
      totals.records_truncated);
  for (const Retention::Successes& last : retention.successes()) {
    const auto seconds = static_cast<std::uint64_t>(last.backup_ms / 1000);
    if (last.graph.empty()) {
      add("catalog_backup_failures_total", "Scheduled backups of a cluster's catalog that failed",
          last.backup_failures);
      add("catalog_backup_last_success_timestamp_seconds",
          "When a scheduled backup of a cluster's catalog last succeeded", seconds);
    } else if (last.tenant == tenant) {
      const std::string label = fmt::format("{{graph={}}}", json::to_text(last.graph));
      add("retention_last_success_timestamp_seconds",
          "When the retention policy last succeeded on a graph",
          static_cast<std::uint64_t>(last.round_ms / 1000), label);
      if (!retention.has_backups()) continue;
      add("backup_failures_total", "Scheduled backups of a graph that failed", last.backup_failures,
          label);
      add("backup_last_success_timestamp_seconds",
          "When a scheduled backup of a graph last succeeded", seconds, label);
    }
  }
}

/// Of disks, maintenance, shared storage and the retention policy. It names only the graphs of
/// `tenant`.
std::string storage_metrics(Pipeline& pipeline, std::string_view tenant) {
  std::map<std::string_view, std::string> families;
  const auto add = [&](std::string_view name, std::string_view help, std::uint64_t value,
                       std::string_view labels = {}) {
    std::string& lines = families[name];
    if (lines.empty()) lines = metric_head(name, help);
    lines += fmt::format("braid_{}{} {}\n", name, labels, value);
  };
  for (const auto& graph : pipeline.cluster().graphs()) {
    if (graph->tenant != tenant) continue;
    const std::string name = json::to_text(graph->name);
    const std::string label = fmt::format("{{graph={}}}", name);
    if (const auto status = engine::storage_status(graph->graph)) {
      add("log_unpacked_records", "Log records after the last packing or truncation",
          status->unpacked_records, label);
      for (const engine::StorageStatus::Failures& failures : status->failures) {
        add("maintenance_failures_total",
            "Failures of a background task: flush, packing or checkpoint", failures.count,
            fmt::format(R"({{graph={},task="{}"}})", name, failures.task));
      }
      if (const auto free_bytes = env::free_disk_bytes(status->directory)) {
        add("disk_bytes", "Disk space of the graph's directory, or of its cache",
            pipeline.storage_watch().disk_bytes(status->directory), label);
        add("disk_free_bytes", "Free space on the disk of the graph's directory or cache",
            *free_bytes, label);
      }
    }
    if (graph->shared == nullptr) continue;
    const cluster::Placement now = graph->shared->placement();
    add("writer", "1 if this server is the writer of a graph in shared storage",
        graph->is_writer ? 1U : 0U, label);
    add("placement_epoch", "The epoch of the writer's lease on a graph in shared storage",
        now.lease.placement_epoch, label);
    add("storage_up", "1 if the shared storage of a graph answers", now.is_reachable ? 1U : 0U,
        label);
    add("promotions_total", "Times that this server became the writer of a graph", now.promotions,
        label);
    add("demotions_total", "Times that this server ceased to be the writer of a graph",
        now.demotions, label);
  }
  for (const auto& [kind, count] : storage_requests()) {
    add("storage_requests_total", "Requests to shared storage", count,
        fmt::format("{{kind=\"{}\"}}", kind));
  }
  add("forwarded_requests_total", "Requests that another server answered",
      pipeline.forwarder().forwarded_count());
  if (Retention* const retention = pipeline.options().retention)
    add_retention_metrics(*retention, tenant, add);
  std::string text;
  for (const auto& family : families) text += family.second;
  return text;
}

Status send_metrics(Pipeline& pipeline, Call& call) {
  BRAID_TRY(call.authorise({.action = Action::kGraphList}));
  std::string text = pipeline.metrics().text();
  const auto gauge = [&](std::string_view name, std::string_view help, std::uint64_t value) {
    text += fmt::format("{}braid_{} {}\n", metric_head(name, help), name, value);
  };
  const LaneCounts running = pipeline.admission().running();
  for (std::size_t lane = 0; lane < running.size(); ++lane) {
    gauge(fmt::format("running_{}s", kLaneNames[lane]),
          fmt::format("Admitted {}s that have not finished", kLaneNames[lane]), running[lane]);
  }
  if (const auto& connections = pipeline.options().connection_count) {
    gauge("http_connections", "Open connections", connections());
  }
  gauge("open_transactions", "Open transactions of clients", pipeline.transactions().open_count());
  gauge("graphs", "Served graphs", call.cluster().graphs().size());
  gauge("commit_time_ahead_seconds", "The largest lead of a graph's commit time over the clock",
        commit_time_ahead_seconds(call.cluster(), call.identity().tenant));
  gauge("query_memory_bytes", "Memory of running statements", pipeline.memory()->bytes_used);
  gauge("query_memory_limit_bytes", "The limit of the memory of running statements",
        pipeline.memory()->bytes_max);
  gauge("queued_reads", "Reads that take turns for the memory of running statements",
        pipeline.memory_queue()->size());
  gauge("processors", "The processors that queries may use", env::real_env().workers.parallelism());
  const env::CachePool& caches = env::CachePool::of_process();
  gauge("memory_limit_bytes", "The memory budget of the process", env::memory_bytes());
  gauge("work_memory_bytes", "Memory of statements and index builds", env::work_bytes());
  gauge("cache_memory_bytes", "Memory of all caches", caches.bytes());
  gauge("cache_evictions_total", "Cache entries evicted for lack of memory", caches.evictions());
  gauge("array_memory_bytes", "Memory of decoded columns and adjacency lists",
        env::CacheMemory::of_process().heap_bytes());
  if (const env::HeapWatch* const heap = caches.heap_watch()) {
    gauge("heap_memory_bytes", "The size of the heap when it was last measured",
          heap->heap_bytes());
    gauge("heap_evictions_total", "Cache entries evicted because the heap was too large",
          heap->evictions());
  }
  text += storage_metrics(pipeline, call.identity().tenant);
  return call.exchange().send(200, {{"Content-Type", "text/plain; version=0.0.4; charset=utf-8"}},
                              text);
}

}  // namespace

Value::Object health_body() {
  return json::object({{"status", "ok"},
                       {"version", BRAID_VERSION},
                       {"internal_schema_version", backend::kFormat}});
}

Routes service_routes(Pipeline* pipeline) {
  using Type = Field::Type;
  Routes routes = {
      {.name = "health",
       .method = "GET",
       .path = "/healthz",
       .summary = "Check that the server is running",
       .admission = Route::Admission::kPublic,
       .response = {{"status", Type::kString, "Always ok"},
                    {"version", Type::kString, "The version of the server"},
                    {"internal_schema_version", Type::kInteger,
                     "The storage format that the server writes"}},
       .handle = send_health},
      {.name = "readiness",
       .method = "GET",
       .path = "/readyz",
       .summary = "Check that the server accepts requests",
       .admission = Route::Admission::kPublic,
       .response = {{"ready", Type::kBoolean, "If false, the HTTP status is 503"},
                    {"status", Type::kString, "loading, serving, degraded or blocked"},
                    {"shutdown_grace_seconds", Type::kInteger,
                     "How long a shutdown waits for requests"},
                    {"served_graph_count", Type::kInteger, "The number of graphs in any state"},
                    {"ready_graph_count", Type::kInteger, "The number of graphs that are ready"},
                    {"loading_graph_count", Type::kInteger,
                     "The number of graphs while the server starts, then 0"},
                    {"blocked_graph_count", Type::kInteger,
                     "The number of failed or unreachable graphs"},
                    {.name = "faults",
                     .help = "identities_invalid, policy_invalid or row_rule_unfit",
                     .is_list = true},
                    {"role", Type::kString, "With shared storage: writer, reader or mixed"},
                    {"placement_epoch", Type::kInteger,
                     "With shared storage: the highest epoch of a lease"},
                    {"storage_requests", Type::kObject,
                     "With shared storage: the requests to it, by kind"}},
       .handle = [pipeline](Call& call) { return send_readiness(*pipeline, call); }},
      {.name = "openapi",
       .method = "GET",
       .path = "/openapi.json",
       .summary = "Get the OpenAPI document",
       .admission = Route::Admission::kPublic,
       .handle =
           [pipeline](Call& call) {
             return call.exchange().send(200, {{"Content-Type", "application/json"}},
                                         pipeline->openapi_text());
           }},
      {.name = "metrics",
       .method = "GET",
       .path = "/metrics",
       .summary = "Get metrics for Prometheus",
       .admission = Route::Admission::kStream,  // so that it answers while reads are overloaded
       .actions = {Action::kGraphList},
       .response_types = {"text/plain"},
       .handle = [pipeline](Call& call) { return send_metrics(*pipeline, call); }}};
  add_resource_metadata_routes(pipeline, routes);
  return routes;
}

}  // namespace braid::server
