// SPDX-License-Identifier: Apache-2.0
// The part of Maintenance that truncates the log.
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

constexpr std::uint64_t kSharedRecordFileBytes = std::uint64_t{1} << 20U;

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

/// No backup has the image of a packing.
Status with_image_remedy(const Status& checked) {
  if (checked || !archive::is_of_packed_image(checked.error())) return checked;
  return archive::damaged(*checked.error().detail("file"), "is missing or damaged");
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
  BRAID_TRY(recovery::repair_nearby_key_files(*log));
  BRAID_TRY(parts_.sequencer.recover_log());  // a truncation record may have an unknown outcome
  BRAID_TRY(show_what_went());
  BRAID_TRY(log->adopt_newest());
  const ExpectedFiles kept = archive_files(*log);
  env::CachingFileSystem* const cache = env::cache_of(log->folder().env.files);
  const bool has_base_image = archive::base_record_of(log->generation()->manifest) > Position{};
  const bool has_replaced = names.size() > kept.size() + (has_base_image ? 1 : 0);
  // In shared storage, an interrupted truncation may have left entries before the first position.
  if (cache != nullptr || has_replaced || log->live().first() <= archive::image_position(*log)) {
    const auto recheck = cache == nullptr ? env::Recheck::kIfChanged : env::Recheck::kIfSuspect;
    BRAID_TRY(with_image_remedy(parts_.sweeper->ensure_files(kept, recheck)));
  }
  // An older reader may copy from a replaced image (recovery::LazyState). No erasure waits for it.
  const Position record = log->generation()->record;
  std::optional<Position> reader;
  if (cache != nullptr && has_replaced &&
      parts_.roots.get()->layers->erased_at().next() != record) {
    BRAID_ASSIGN(reader, parts_.oldest_reader());
  }
  BRAID_ASSIGN(const archive::Removed removed,
               finish_truncation(*log, parts_.checkpoints ? *parts_.checkpoints : nullptr,
                                 reader && *reader < record));
  if (removed.has_spared) report.kept_for_reader = reader;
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
  if (options_.shared) plan.record_file_bytes_max = kSharedRecordFileBytes;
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
  const auto look = [&](const log::Record& record) -> Result<base::Visit> {
    BRAID_ASSIGN(const bool needs_purge, reducer.needs_purge(record));
    return base::stop_if(needs_purge);
  };
  BRAID_ASSIGN(const bool is_due, log->read_until(purged.next(), root.position, look));
  if (is_due) return true;
  TruncationPlan plan;
  reduce_with(reducer, *plan_->cache, plan);
  return can_reduce_archive(*log, plan);
}

}  // namespace braid::maintenance
