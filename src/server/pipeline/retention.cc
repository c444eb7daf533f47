// SPDX-License-Identifier: Apache-2.0
#include "server/pipeline/retention.h"

#include <algorithm>
#include <set>
#include <string>
#include <utility>

#include <fmt/format.h>

#include "base/env/env.h"
#include "braid/work.h"
#include "engine/core/holder_text.h"
#include "server/cluster/administration.h"
#include "server/cluster/backups.h"
#include "server/cluster/shared_graph.h"

namespace braid::server {
namespace {

constexpr std::int64_t kSchedulePollMs = 250;
/// A success that another server's clock puts this little ahead is still believed.
constexpr std::int64_t kClockSkewMsMax = 60'000;
constexpr std::int64_t kRoundRetryMsMin = 1'000;
constexpr std::int64_t kRoundRetryMsMax = 300'000;

std::string logged_name_of(const cluster::GraphStatus& status) {
  return status.name.empty() ? "the catalog" : status.name;
}

std::optional<std::uint64_t> version_of_catalog(const Graph& catalog) {
  const auto snapshot = catalog.read();
  return snapshot ? std::optional(snapshot->version().value) : std::nullopt;
}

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
    bool has_new_backups = false;
    for (const Name& name : pending_graphs()) {
      if (!is_stopping_ && visit(name)) has_new_backups = true;
    }
    // The catalog follows the graphs, so that its policies are not older than their data.
    if (!is_stopping_) visit_catalog(has_new_backups);
    return env::NextStep::after_ms(std::min(policy_.interval_ms, kSchedulePollMs));
  });
  job_->wake();
}

void Retention::stop() {
  is_stopping_ = true;
  job_.reset();
}

std::vector<Retention::Successes> Retention::successes() {
  // A time in the future would keep an alert from firing.
  const auto credible = [this](std::int64_t time_ms) {
    return is_in_future(time_ms) ? 0 : time_ms;
  };
  const env::Lock lock(mutex_);
  update_schedules();
  std::vector<Successes> out;
  out.reserve(schedules_.size());
  for (const auto& [name, schedule] : schedules_) {
    out.push_back({name.first, name.second, credible(schedule.record.round_ms),
                   credible(schedule.record.backup_ms), schedule.backup_failures});
  }
  return out;
}

void Retention::update_schedules() {
  // The statuses come first, so that a graph of shared storage among them has its handle.
  std::vector<cluster::GraphStatus> statuses = cluster_.statuses();
  std::map<Name, std::shared_ptr<const cluster::ServedGraph>> handles;
  for (const auto& served : cluster_.graphs()) handles[{served->tenant, served->name}] = served;
  const std::string& catalog = cluster_.catalog_path();
  if (has_backups() && !catalog.empty() &&
      (schedules_.contains({}) || env::real_env().files.stat(catalog)))
    statuses.push_back({"", "", catalog});
  std::map<Name, Schedule> current;
  for (cluster::GraphStatus& status : statuses) {
    const Name name{status.tenant, status.name};
    Schedule next{std::move(status)};
    if (const auto served = handles.find(name); served != handles.end()) {
      if (!served->second->is_writer) continue;
      next.shared = served->second->shared;
      if (next.shared != nullptr) next.epoch = next.shared->placement().lease.placement_epoch;
    } else if (next.status.failure && !has_backups()) {
      continue;
    }
    const auto known = schedules_.find(name);
    if (known != schedules_.end() && known->second.status.path == next.status.path) {
      if (is_same_term(known->second, next)) {
        current.emplace(name, known->second);
        continue;
      }
      next.backup_failures = known->second.backup_failures;
    }
    next.record = cluster::read_retention_record(next.status.path, next.shared);
    current.emplace(name, std::move(next));
  }
  schedules_ = std::move(current);
}

bool Retention::is_same_term(const Schedule& left, const Schedule& right) {
  return left.status.path == right.status.path && left.epoch == right.epoch &&
         left.status.failure.has_value() == right.status.failure.has_value();
}

std::vector<Retention::Name> Retention::pending_graphs() {
  const env::Lock lock(mutex_);
  update_schedules();
  std::vector<std::pair<std::int64_t, Name>> pending;
  for (const auto& [name, schedule] : schedules_) {
    if (!name.second.empty() && (!schedule.is_confirmed || is_due(schedule)))
      pending.emplace_back(schedule.record.round_ms, name);
  }
  std::ranges::sort(pending);
  std::vector<Name> names;
  names.reserve(pending.size());
  for (auto& entry : pending) names.push_back(std::move(entry.second));
  return names;
}

std::optional<Retention::Schedule> Retention::schedule_of(const Name& name) {
  const env::Lock lock(mutex_);
  const auto found = schedules_.find(name);
  return found == schedules_.end() ? std::nullopt : std::optional(found->second);
}

void Retention::keep(const Schedule& schedule) {
  const env::Lock lock(mutex_);
  const auto found = schedules_.find({schedule.status.tenant, schedule.status.name});
  if (found != schedules_.end() && is_same_term(found->second, schedule)) found->second = schedule;
}

// A success counts only for the same work. The interval and the destination are not part of it.
std::string Retention::settings_of(const cluster::GraphStatus& status) const {
  if (status.name.empty()) return "backup";
  std::string text = "cleanup";
  if (has_backups())
    text += " backup" + (status.incarnation.empty() ? "" : '=' + status.incarnation);
  if (const auto& count = policy_.cleanup.keep_commits) text += fmt::format(" keep={}", *count);
  if (const auto& age_ms = policy_.cleanup.older_than_ms)
    text += fmt::format(" older_than_ms={}", *age_ms);
  if (policy_.work_ms) text += fmt::format(" keep_work_ms={}", *policy_.work_ms);
  return text;
}

bool Retention::is_in_future(std::int64_t time_ms) const {
  return time_ms >
         env::real_env().clock.now_ms() + std::min(policy_.interval_ms / 2, kClockSkewMsMax);
}

bool Retention::is_due(const Schedule& schedule) const {
  const env::Clock& clock = env::real_env().clock;
  if (schedule.failed_rounds > 0) return clock.steady_ns() >= schedule.retry_ns;
  const cluster::RetentionRecord& last = schedule.record;
  return schedule.status.failure || last.round_ms <= clock.now_ms() - policy_.interval_ms ||
         is_in_future(last.round_ms) || last.settings != settings_of(schedule.status);
}

void Retention::confirm_backup(Schedule& schedule) {
  if (std::exchange(schedule.is_confirmed, true)) return;
  cluster::RetentionRecord& last = schedule.record;
  if (has_backups()) {
    const Result<bool> exists = cluster::has_backup(policy_.backups, schedule.status, last.backup);
    if (!exists || !*exists) last.settings.clear();
    if (exists && !*exists) last.backup_ms = 0;
  }
  keep(schedule);
}

// Each graph is looked up in its turn, because the runs before it can outlast a handle.
bool Retention::visit(const Name& name) {
  std::optional<Schedule> schedule = schedule_of(name);
  if (!schedule) return false;
  confirm_backup(*schedule);
  if (!is_due(*schedule)) return false;
  const std::int64_t started_ns = env::real_env().clock.steady_ns();
  const std::int64_t backup_ms = schedule->record.backup_ms;
  const auto served = cluster_.find(name.first, name.second);
  Status outcome = Unit{};
  if (served) {
    if (!(*served)->is_writer || (*served)->path != schedule->status.path) return false;
    outcome = run(*schedule, **served);
  } else {
    if (!has_backups() || served.error().code() == ErrorCode::not_found) return false;
    outcome = note_backup(*schedule, schedule->status.failure.value_or(served.error()));
  }
  const bool has_new_backup = schedule->record.backup_ms != backup_ms;
  end_round(*schedule, outcome.ok(), started_ns, has_new_backup);
  if (served) ++totals_.runs;
  return has_new_backup;
}

bool Retention::has_graph_backup_since(std::int64_t time_ms) {
  const env::Lock lock(mutex_);
  return std::ranges::any_of(schedules_, [&](const auto& entry) {
    return !entry.first.second.empty() && entry.second.record.backup_ms >= time_ms;
  });
}

// Graphs are due at different times. The catalog follows the backup of one only if it has changed.
void Retention::visit_catalog(bool has_new_backups) {
  std::optional<Schedule> schedule = schedule_of({});
  if (!schedule) return;
  // The previous server may have stopped between a graph and the catalog.
  if (!schedule->is_confirmed)
    has_new_backups |= has_graph_backup_since(schedule->record.backup_ms);
  confirm_backup(*schedule);
  const bool may_be_behind = has_new_backups && schedule->failed_rounds == 0;
  if (!may_be_behind && !is_due(*schedule)) return;
  const std::optional<Graph> catalog = cluster_.administration().catalog_graph();
  if (!catalog) return;
  const std::int64_t started_ns = env::real_env().clock.steady_ns();
  const std::optional<std::uint64_t> version = version_of_catalog(*catalog);
  if (version == schedule->record.version && !is_due(*schedule)) return;
  const Status saved = note_backup(*schedule, cluster::back_up_catalog(policy_.backups, *catalog));
  if (saved) schedule->record.version = version.value_or(0);
  end_round(*schedule, saved.ok(), started_ns, saved.ok());
}

Status Retention::note_backup(Schedule& schedule, const Result<cluster::PlacedBackup>& outcome) {
  const std::string name = logged_name_of(schedule.status);
  if (!outcome) {
    schedule.backup_failures += 1;
    keep(schedule);
    events_.add("error", "backup_failed", name + ": " + to_string(outcome.error()));
    return outcome.error();
  }
  const BackupInfo& backup = outcome->report.backup;
  schedule.record.backup_ms = env::real_env().clock.now_ms();
  schedule.record.backup = {outcome->place, backup.number, backup.taken_ms};
  keep(schedule);
  for (const Error& finding : outcome->report.findings)
    events_.add("warning", "backup_damaged", name + ": " + to_string(finding));
  events_.add("info", "backup",
              fmt::format("{}: backup {} in {}", name, backup.number, outcome->place));
  return Unit{};
}

void Retention::end_round(Schedule& schedule, bool is_success, std::int64_t started_ns,
                          bool has_new_backup) {
  const env::Clock& clock = env::real_env().clock;
  const std::string name = logged_name_of(schedule.status);
  if (is_success) {
    schedule.record.round_ms = clock.now_ms();
    schedule.record.settings = settings_of(schedule.status);
    schedule.failed_rounds = 0;
  } else {
    // Each attempt begins with a backup, so a cleanup that keeps failing must not add many of them.
    const std::int64_t delay_ms_max =
        has_new_backup ? policy_.interval_ms : std::min(policy_.interval_ms / 2, kRoundRetryMsMax);
    const std::int64_t doubled_ms = kRoundRetryMsMin
                                    << std::min<std::uint64_t>(schedule.failed_rounds++, 32);
    const std::int64_t work_ms = (clock.steady_ns() - started_ns) / 1'000'000;
    const std::int64_t delay_ms =
        std::max(std::min(doubled_ms, delay_ms_max), std::min(work_ms, policy_.interval_ms));
    schedule.retry_ns = clock.steady_ns() + (delay_ms * 1'000'000);
    events_.add("info", "retention_retry",
                fmt::format("{}: next attempt in {} ms", name, delay_ms));
  }
  if (is_success || has_new_backup) {
    const Status stored =
        cluster::write_retention_record(schedule.status.path, schedule.shared, schedule.record);
    if (!stored)
      events_.add("warning", "retention_not_recorded", name + ": " + to_string(stored.error()));
  }
  keep(schedule);
}

Status Retention::run(Schedule& schedule, const cluster::ServedGraph& served) {
  Graph graph = served.graph;
  Status status = Unit{};
  if (const auto optimized = graph.optimize(); !optimized) status = optimized.error();
  Status saved = Unit{};
  if (has_backups())
    saved = note_backup(schedule, cluster::back_up_served(policy_.backups, schedule.status, graph));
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
  return status;
}

}  // namespace braid::server
