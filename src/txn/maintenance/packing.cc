// SPDX-License-Identifier: Apache-2.0
// The part of Maintenance that packs the log, and that does the work of a process which ends before
// the background does it.
#include "storage/archive/packing.h"

#include <algorithm>
#include <optional>
#include <utility>
#include <vector>

#include "storage/table/effects.h"
#include "txn/maintenance/early_flush.h"
#include "txn/maintenance/maintenance.h"
#include "txn/maintenance/truncation.h"

namespace braid::maintenance {
namespace {

/// A packing rewrites the image, so it waits for one record for each of these bytes of the image.
constexpr std::uint64_t kImageBytesPerRecord = 4096;
// In shared storage it waits for no more records than this, or for fewer that are large.
constexpr std::uint64_t kUnpackedRecordsMax = 8192;
constexpr std::uint64_t kUnpackedBytesMin = std::uint64_t{1} << 20U;
constexpr std::uint64_t kImageBytesPerUnpackedByte = 4;
/// The requests for a data file take as long as the download of this many bytes.
constexpr std::uint64_t kReplayedFileBytesMin = std::uint64_t{256} << 10U;
constexpr std::uint64_t kOverduePercent = 150;

/// A replay reads the unique values of the bulk writes after `packed` from their data files.
std::uint64_t replayed_file_bytes(const manifest::Root& root, Position packed) {
  std::uint64_t bytes = 0;
  for (const auto& [key, files] : root.layers->tables()) {
    const manifest::Branch* const branch = root.branch(key.second);
    if (branch == nullptr || files->pinned.empty()) continue;
    const schema::RecordType* const type =
        table::type_of(root.catalogs->schema_at(branch->catalog), key.first);
    if (type == nullptr || !table::has_index_effects(*type)) continue;
    for (const table::PinnedFragment& file : files->pinned) {
      if (file.position > packed) bytes += std::max(file.pin->size_bytes, kReplayedFileBytesMin);
    }
  }
  return bytes;
}

}  // namespace

std::uint64_t Maintenance::unpacked_percent(std::uint64_t records_min) const {
  const archive::ArchivedLog* const log = archive::archive_of(parts_.log);
  if (log == nullptr) return 0;
  const auto current = log->generation();
  const archive::Manifest& manifest = current->manifest;
  const std::uint64_t records = log->tail().last.value - manifest.up_to.last.value;
  records_min = std::max<std::uint64_t>(records_min, 1);
  std::uint64_t bytes = manifest.image.size_bytes;
  if (!options_.shared) {
    for (const archive::FileRef& file : manifest.keys) bytes += file.size_bytes;
    return 100 * records / std::max(records_min, bytes / kImageBytesPerRecord);
  }
  if (log->tail().last <= current->record && records <= 2) return 0;
  const std::uint64_t records_due =
      std::max(records_min, std::min(bytes / kImageBytesPerRecord, kUnpackedRecordsMax));
  const std::uint64_t replayed_bytes =
      options_.shared->unpacked_bytes() +
      replayed_file_bytes(*parts_.roots.get(), manifest.up_to.last);
  const std::uint64_t bytes_due = std::max(kUnpackedBytesMin, bytes / kImageBytesPerUnpackedByte);
  return std::max(100 * records / records_due, 100 * replayed_bytes / bytes_due);
}

Status Maintenance::pack(bool starts_at_base) {
  CleanupReport removed;
  TruncationPlan plan = truncation_plan();
  plan.starts_at_base = starts_at_base;
  // The close would only begin it again.
  if (options_.shared && options_.shared->packs_at_close)
    plan.go_on = [] { return Status(Unit{}); };
  {
    const env::Lock lock(mutex_);
    // It also settles which truncation is the newest.
    if (!starts_at_base) BRAID_TRY(remove_truncated(removed));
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
}

Status Maintenance::pack_log(std::uint64_t records_min) {
  if (!options_.packs_log) return Unit{};
  const env::Lock archiving(archive_mutex_);
  if (stopped_ || !is_pack_due(records_min) || !parts_.writer.check_writable() ||
      parts_.writer.borrow_space() != nullptr)
    return Unit{};
  const Status packed = pack(false);
  if (!stopped_) failures_.note(Task::kPacking, packed);
  return packed || packed.error().code() == ErrorCode::no_space ? Status(Unit{}) : packed;
}

Status Maintenance::repack() {
  const env::Lock archiving(archive_mutex_);
  BRAID_TRY(parts_.writer.check_open());
  return pack(true);
}

env::NextStep Maintenance::pack_step() {
  constexpr std::int64_t kIntervalMs = 10'000;
  constexpr std::int64_t kRetryMs = 600'000;
  constexpr std::int64_t kSharedIntervalMs = 1'000;
  constexpr std::int64_t kSharedRetryMs = 30'000;
  const std::int64_t pause_per_work = options_.shared ? 4 : 10;
  const std::int64_t interval_ms = options_.shared ? kSharedIntervalMs : kIntervalMs;
  const std::int64_t retry_ms = options_.shared ? kSharedRetryMs : kRetryMs;
  // A short process would end before the packing does.
  if (!std::exchange(has_pack_job_waited_, true)) return env::NextStep::after_ms(interval_ms);
  const env::Clock& clock = parts_.writer.env().clock;
  const std::int64_t start_ns = clock.steady_ns();
  const Status packed = pack_log(options_.background_pack_records);  // optimize reports a failure
  const std::int64_t work_ms = (clock.steady_ns() - start_ns) / 1'000'000;
  return env::NextStep::after_ms(
      std::max(packed ? interval_ms : retry_ms, pause_per_work * work_ms));
}

void Maintenance::flush_and_pack() {
  const env::Lock archiving(archive_mutex_);
  if (!is_pack_due(options_.background_pack_records)) return;
  {
    const env::Lock lock(mutex_);
    const manifest::Root root = *parts_.roots.get();
    for (const manifest::Branch* const branch : root.branches.list()) {
      const bool is_changed =
          branch->head && branch->head->position > archive::image_position(parts_.log);
      if (is_changed && flush_early(branch->incarnation))
        restore_topologies(branch->incarnation, kEarlyFlushEdgesMax);
    }
  }
  failures_.note(Task::kPacking, pack(false));
}

void Maintenance::pack_if_overdue() {
  if (options_.in_background && options_.packs_log &&
      unpacked_percent(options_.background_pack_records) >= kOverduePercent &&
      parts_.writer.check_writable())
    flush_and_pack();
}

void Maintenance::flush_before_close() {
  if (!options_.in_background || !parts_.applier.drain()) return;
  if (options_.shared && !options_.shared->packs_at_close) return;
  std::vector<BranchIncarnation> branches;
  {
    const env::Lock metering(meter_mutex_);
    branches = schedule_->due_at_close(parts_.roots.get()->position);
  }
  const bool packs =
      options_.shared && options_.packs_log && is_pack_due(options_.background_pack_records);
  // If the back end is unreachable, each step would wait for it.
  if (options_.shared && ((branches.empty() && !packs) || !parts_.log.seal())) return;
  {
    const env::Lock lock(mutex_);
    is_cancelled_ = false;
    for (const BranchIncarnation branch : branches) {
      if (flush_early(branch)) restore_topologies(branch, kEarlyFlushEdgesMax);
    }
    if (interrupted_ && !branches.empty()) restore_topologies(*interrupted_, kEarlyFlushEdgesMax);
  }
  if (packs) flush_and_pack();
}

}  // namespace braid::maintenance
