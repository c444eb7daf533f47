// SPDX-License-Identifier: Apache-2.0
// The part of Maintenance that truncates and packs the log.
#include <algorithm>
#include <optional>
#include <utility>

#include "storage/archive/packing.h"
#include "txn/maintenance/cleanup_cache.h"
#include "txn/maintenance/maintenance.h"
#include "txn/maintenance/record_reducer.h"
#include "txn/maintenance/sweeper.h"
#include "txn/maintenance/truncation.h"
#include "txn/recovery/archive_keys.h"
#include "txn/recovery/image.h"

namespace braid::maintenance {
namespace {

void reduce_with(const RecordReducer& reducer, CleanupCache& cache, TruncationPlan& plan) {
  plan.reduce = [&](log::Record& record) -> Result<Reduction> {
    BRAID_ASSIGN(Reduction reduction, reducer.reduce(record));
    BRAID_TRY(cache.note(record, reduction.awaits));
    return reduction;
  };
  plan.is_unexpired = [&](Position position) {
    const CleanupCache::Commit* const known = cache.find(position);
    return known != nullptr && reducer.is_unexpired(known->branch, position, known->awaits);
  };
}

}  // namespace

void Maintenance::let_readers_finish() {
  constexpr std::int64_t kPauseNsMax = 128'000'000;
  if (!parts_.checkpoints) return;  // a graph in memory has no files to free
  const Position now = parts_.roots.get()->position;
  const auto is_older = [now](const auto& root) { return root->position < now; };
  for (std::int64_t pause_ns = 1'000'000; pause_ns <= kPauseNsMax; pause_ns *= 2) {
    if (std::ranges::none_of(parts_.roots.held(), is_older)) return;
    env::Mutex own;
    const env::Lock lock(own);
    env::CondVar().wait_for(own, pause_ns);
  }
}

Status Maintenance::remove_truncated(CleanupReport& report) {
  archive::ArchivedLog* const log = archive::archive_of(parts_.log);
  if (log == nullptr) return Unit{};
  BRAID_ASSIGN(const auto names, log->folder().list());
  if (names.empty()) return Unit{};
  BRAID_TRY(recovery::repair_key_files(*log));
  BRAID_TRY(parts_.sequencer.recover_log());  // a truncation record may have an unknown outcome
  BRAID_TRY(show_what_went());
  BRAID_TRY(log->adopt_newest());
  const ExpectedFiles kept = archive_files(*log);
  env::CachingFileSystem* const cache = env::cache_of(log->folder().env.files);
  const bool has_base_image = archive::base_record_of(log->generation()->manifest) > Position{};
  // In shared storage, an interrupted truncation may have left entries before the first position.
  if (cache != nullptr || names.size() > kept.size() + (has_base_image ? 1 : 0) ||
      log->live().first() <= archive::image_position(*log))
    BRAID_TRY(parts_.sweeper->ensure_files(kept, env::Recheck::kIfChanged));
  BRAID_ASSIGN(const archive::Removed removed,
               finish_truncation(*log, parts_.checkpoints ? *parts_.checkpoints : nullptr));
  report.files_removed += removed.files;
  report.bytes_removed += removed.bytes;
  if (cache != nullptr) cache->prune();
  return Unit{};
}

Status Maintenance::truncate_log(const CleanupOptions& options, Position whole_after,
                                 CleanupReport& report) {
  archive::ArchivedLog* const log = archive::archive_of(parts_.log);
  if (log == nullptr) return Unit{};
  const history::Store& store = parts_.writer.store();
  Retention retention;
  manifest::Root root;
  for (const auto& held : parts_.roots.held()) {
    retention.keep(commit::heads_of(*held), held->position);
    root = *held;
  }
  if (retention.views.front().layers != root.layers) report.kept_for_reader = retention.up_to;
  if (root.position == manifest::kFirstCatalog) return Unit{};
  BRAID_TRY(show_what_went());
  BRAID_ASSIGN(const std::optional<Position> reader, parts_.oldest_reader());
  if (reader && *reader < root.position) {
    // The last image is the newest known root that keeps all that the reader needs. It is not
    // replaced until the readers have passed it, so overlapping readers delay but never starve.
    report.kept_for_reader = reader;
    const archive::Manifest last = log->generation()->manifest;
    if (*reader < last.up_to.last || *reader == Position{}) return Unit{};
    BRAID_ASSIGN(const commit::Heads heads, recovery::heads_of_image(log->folder(), last, *log));
    retention.keep(heads, last.up_to.last);
  }
  retention.up_to = std::min(retention.up_to, whole_after);
  BRAID_TRY(retention.expire_domains(parts_.writer, root, options));
  const RecordReducer reducer(store, root, std::move(retention));
  recovery::ObsoleteEntries obsolete(root, *log, store.fragments);
  TruncationPlan plan = truncation_plan();
  reduce_with(reducer, *plan_->cache, plan);
  plan.is_obsolete = [&](const state::StateWrite& entry) {
    return obsolete.contains(entry.key, *entry.value);
  };
  plan.oldest_read = std::min(root.position, reader.value_or(root.position));
  // A packing leaves expired entries in its image, and keeps the image of its base.
  if (root.position == archive::image_position(*log).next() &&
      !archive::base_record_of(log->generation()->manifest)) {
    BRAID_ASSIGN(const bool has_work, can_reduce_archive(*log, plan));
    if (!has_work) return Unit{};
  }
  BRAID_TRY(parts_.sweeper->ensure_back_end(root));
  BRAID_ASSIGN(plan.up_to, log->start_segment());
  return commit_archive(write_archive(store, plan), report);
}

TruncationPlan Maintenance::truncation_plan() const {
  TruncationPlan plan;
  plan.go_on = [this] { return parts_.writer.check_open(); };
  plan.file_bytes = options_.archive_file_bytes;
  plan.sort_bytes = 4 * options_.archive_file_bytes;
  return plan;
}

Status Maintenance::commit_archive(const Result<WrittenArchive>& written, CleanupReport& report) {
  const Status committed = [&]() -> Status {
    if (!written) return written.error();
    // A state store that is behind the image would be rebuilt by each process that opens it.
    BRAID_TRY(parts_.sequencer.recover_log());
    BRAID_TRY(parts_.applier.drain());
    BRAID_TRY(parts_.state.flush());
    BRAID_TRY(parts_.sequencer.record_note(
        archive::make_record(written->manifest, parts_.writer.env().random)));
    report.records_truncated += written->records_reduced;
    return Unit{};
  }();
  if (committed && parts_.checkpoints) plan_checkpoint_after(written->manifest.up_to.last);
  CleanupReport abandoned;
  const Status removed = remove_truncated(committed ? report : abandoned);
  return committed ? removed : committed;
}

Result<bool> Maintenance::is_purge_due(const CleanupOptions& options) {
  const archive::ArchivedLog* const log = archive::archive_of(parts_.log);
  if (log == nullptr || !plan_->expires() || is_pack_due(options_.pack_records)) return true;
  const Position purged = plan_->cache->purged_at();
  if (purged == Position{}) return true;
  const manifest::Root root = *parts_.roots.get();
  Retention retention;
  retention.keep(commit::heads_of(root), root.position);
  BRAID_TRY(retention.expire_domains(parts_.writer, root, options));
  const RecordReducer reducer(parts_.writer.store(), root, std::move(retention));
  bool is_due = false;
  const Status read = log->read(purged.next(), root.position, [&](const auto& record) -> Status {
    BRAID_ASSIGN(is_due, reducer.needs_purge(record));
    return is_due ? Status(Error(ErrorCode::cancelled, "the record was found")) : Unit{};
  });
  if (is_due) return true;
  BRAID_TRY(read);
  TruncationPlan plan;
  reduce_with(reducer, *plan_->cache, plan);
  return can_reduce_archive(*log, plan);
}

// A packing rewrites the image, so it waits until the live log takes about as much space as that.
bool Maintenance::is_pack_due(std::uint64_t records_min) const {
  constexpr std::uint64_t kLiveRecordBytes = 4096;
  const archive::ArchivedLog* const log = archive::archive_of(parts_.log);
  if (log == nullptr) return false;
  const auto current = log->generation();
  std::uint64_t bytes = current->manifest.image.size_bytes;
  for (const archive::FileRef& file : current->manifest.keys) bytes += file.size_bytes;
  return log->tail().last.value - current->manifest.up_to.last.value >=
         std::max(records_min, bytes / kLiveRecordBytes);
}

Status Maintenance::pack_log(std::uint64_t records_min) {
  if (!options_.packs_log) return Unit{};
  const env::Lock archiving(archive_mutex_);
  if (stopped_ || !is_pack_due(records_min) || !parts_.writer.check_writable() ||
      parts_.writer.borrow_space() != nullptr)
    return Unit{};
  const Status packed = [&]() -> Status {
    CleanupReport removed;
    TruncationPlan plan = truncation_plan();
    {
      const env::Lock lock(mutex_);
      BRAID_TRY(remove_truncated(removed));  // also settles which truncation is the newest
      BRAID_ASSIGN(plan.base, archive::replay_base(*archive::archive_of(parts_.log)));
      plan.oldest_read = parts_.roots.get()->position;
      BRAID_TRY(show_what_went());
      BRAID_ASSIGN(const std::optional<Position> reader, parts_.oldest_reader());
      if (reader) plan.oldest_read = std::min(plan.oldest_read, *reader);
      BRAID_ASSIGN(plan.up_to, parts_.log.start_segment());
    }
    const Result<WrittenArchive> written = write_archive(parts_.writer.store(), plan);
    const env::Lock lock(mutex_);
    return commit_archive(written, removed);
  }();
  return packed || packed.error().code() == ErrorCode::no_space ? Status(Unit{}) : packed;
}

env::NextStep Maintenance::pack_step() {
  constexpr std::int64_t kIntervalMs = 10'000;
  constexpr std::int64_t kRetryMs = 600'000;
  constexpr std::int64_t kPausePerWork = 10;
  // A short process would end before the packing does.
  if (!std::exchange(has_pack_job_waited_, true)) return env::NextStep::after_ms(kIntervalMs);
  const env::Clock& clock = parts_.writer.env().clock;
  const std::int64_t start_ns = clock.steady_ns();
  const Status packed = pack_log(options_.background_pack_records);  // optimize reports a failure
  const std::int64_t work_ms = (clock.steady_ns() - start_ns) / 1'000'000;
  return env::NextStep::after_ms(
      std::max(packed ? kIntervalMs : kRetryMs, kPausePerWork * work_ms));
}

}  // namespace braid::maintenance
