// SPDX-License-Identifier: Apache-2.0
#include "txn/maintenance/truncation.h"

#include <algorithm>
#include <map>
#include <memory>
#include <set>
#include <utility>

#include "base/env/caching_file_system.h"
#include "base/util/assert.h"
#include "storage/archive/packing.h"
#include "storage/state/registry.h"
#include "txn/maintenance/image_writer.h"
#include "txn/maintenance/kept_versions.h"
#include "txn/maintenance/record_reducer.h"
#include "txn/recovery/archive_keys.h"
#include "txn/recovery/image.h"
#include "txn/recovery/lazy_state.h"

namespace braid::maintenance {
namespace {

std::uint64_t record_file_bytes(const TruncationPlan& plan) {
  return std::min(plan.file_bytes, plan.record_file_bytes_max);
}

Result<bool> can_reduce_file(const log::CommitLog& log, const archive::RecordFile& part,
                             const TruncationPlan& plan) {
  if (!plan.reduce || plan.base != nullptr) return false;
  for (const Position witness : part.witnesses) {
    if (plan.is_unexpired && plan.is_unexpired(witness)) continue;
    BRAID_ASSIGN(log::Record record, log::read_one(log, witness));
    BRAID_ASSIGN(const Reduction reduction, plan.reduce(record));
    if (reduction.is_changed) return true;
  }
  return false;
}

/// The files with expired data, and small files that precede rewritten records of a similar number.
Result<std::vector<bool>> files_to_rewrite(const log::CommitLog& log,
                                           const archive::Manifest& previous,
                                           const TruncationPlan& plan,
                                           const std::vector<table::Gap>& new_gaps) {
  std::vector<bool> chosen(previous.records.size());
  std::uint64_t following = plan.up_to.value - previous.up_to.last.value;
  for (std::size_t i = chosen.size(); i-- > 0;) {
    const archive::RecordFile& part = previous.records[i];
    if (plan.base != nullptr && part.last <= plan.base->manifest.up_to.last) break;
    const std::uint64_t count = part.last.value - part.first.value + 1;
    const bool is_small =
        part.file.size_bytes < record_file_bytes(plan) / 2 && count <= 2 * following;
    BRAID_ASSIGN(const bool has_expired, can_reduce_file(log, part, plan));
    // A gap that begins and ends in the file may lie between its witnesses.
    const bool has_gap = std::ranges::any_of(new_gaps, [&](const table::Gap& gap) {
      return part.first <= gap.after && gap.until <= part.last;
    });
    chosen[i] = plan.rewrite || is_small || has_expired || has_gap;
    following = chosen[i] ? following + count : 0;
  }
  return chosen;
}

/// Reduces records, writes them into files of limited size, and reads each file back.
class RecordFiles {
 public:
  RecordFiles(const archive::Folder& folder, const TruncationPlan& plan, WrittenArchive& out)
      : folder_(folder), plan_(plan), out_(out) {}

  Status add(log::Record record) {
    BRAID_TRY(plan_.go_on());
    BRAID_ASSIGN(const Reduction reduction, plan_.reduce(record));
    out_.records_reduced += reduction.is_changed ? 1 : 0;
    for (const std::string& reason : reduction.holds)
      holds_.try_emplace(reason, record.position, Position{}).first->second.second =
          record.position;
    if (plan_.rewrite) BRAID_TRY(plan_.rewrite(record));
    if (file_ == nullptr) {
      file_ = std::make_unique<archive::RecordWriter>(folder_, record.position);
      hash_before_ = record.previous_hash;
    }
    BRAID_TRY(file_->add(record));
    return file_->size_bytes() < record_file_bytes(plan_) ? Status(Unit{}) : end_file();
  }

  Status end_file() {
    if (file_ == nullptr) return Unit{};
    BRAID_ASSIGN(archive::RecordFile part, std::exchange(file_, nullptr)->finish());
    BRAID_TRY(archive::check_records(folder_, part, hash_before_));
    if (plan_.base != nullptr && holds_.contains(kReplayHold))  // it has the file rewritten anyway
      std::erase_if(holds_, [](const auto& hold) { return hold.first != kReplayHold; });
    std::set<Position> witnesses;
    for (const auto& [reason, range] : std::exchange(holds_, {}))
      witnesses.insert({range.first, range.second});
    part.witnesses.assign(witnesses.begin(), witnesses.end());
    out_.manifest.records.push_back(std::move(part));
    return Unit{};
  }

 private:
  const archive::Folder& folder_;
  const TruncationPlan& plan_;
  WrittenArchive& out_;
  std::unique_ptr<archive::RecordWriter> file_;
  base::Digest hash_before_{};
  /// The first and last record of the file with each reason.
  std::map<std::string, std::pair<Position, Position>> holds_;
};

/// Once a record names these files, no reader uses the records that they replace.
Status ensure_archive_stored(const archive::Folder& folder, const archive::Manifest& manifest,
                             const archive::Manifest& previous) {
  const bool is_shared = env::cache_of(folder.env.files) != nullptr;
  const std::vector<archive::FileRef> earlier = previous.files();
  std::vector<env::ExpectedFile> files;
  for (const archive::FileRef& file : manifest.files()) {
    if (is_shared || std::ranges::find(earlier, file) == earlier.end())
      files.push_back({folder.path_of(file.name), file.size_bytes, file.digest});
  }
  // The cached copies of the new files have been read back, and the upload has a checksum.
  return env::ensure_stored(folder.env.files, files, env::Recheck::kIfSuspect);
}

/// The gaps that no truncation has applied yet. `imaged` are the layers of the newest image.
Result<std::vector<table::Gap>> unapplied_gaps(const archive::ArchivedLog& log,
                                               const table::Layers& imaged,
                                               const table::Layers& now) {
  if (!archive::base_record_of(log.generation()->manifest)) return gaps_since(imaged, now);
  BRAID_ASSIGN(const auto base, archive::replay_base(log));
  if (archive::base_record_of(base->manifest)) return gaps_since({}, now);
  BRAID_ASSIGN(const auto heads, recovery::heads_of_image(log.folder(), base->manifest, log));
  return gaps_since(*heads.layers, now);
}

Result<WrittenArchive> write_files(const history::Store& store, const archive::ArchivedLog& log,
                                   const TruncationPlan& plan) {
  const archive::Folder& folder = log.folder();
  const archive::Manifest previous = log.generation()->manifest;
  BRAID_TRY(env::refuse_link(folder.env.files, folder.path));
  WrittenArchive out;
  RecordFiles records(folder, plan, out);
  const archive::Manifest& start = plan.starts_at_base ? plan.base->manifest : previous;
  BRAID_ASSIGN(commit::Heads heads, recovery::heads_of_image(folder, start, log));
  std::vector<table::Gap> gaps;
  if (plan.base == nullptr) {
    BRAID_ASSIGN(gaps, unapplied_gaps(log, *heads.layers, *store.roots.get()->layers));
  }
  BRAID_ASSIGN(const std::vector<bool> rewritten, files_to_rewrite(log, previous, plan, gaps));
  for (std::size_t i = 0; i < rewritten.size(); ++i) {
    const archive::RecordFile& part = previous.records[i];
    if (rewritten[i]) {
      BRAID_TRY(folder.check(part.file));
      BRAID_TRY(
          log.read(part.first, part.last, [&](const auto& record) { return records.add(record); }));
    } else {
      BRAID_TRY(records.end_file());
      out.manifest.records.push_back(part);
    }
  }
  commit::Replay replay(store.graph, std::move(heads), store.fragments, store.domains);
  std::vector<state::BulkWrite> bulk;
  replay.collect_bulk_writes(bulk);
  ImageWriter image(folder, start, plan);
  std::vector<state::StateWrite> writes;
  BRAID_TRY(log.read(start.up_to.last.next(), plan.up_to, [&](const log::Record& record) -> Status {
    out.manifest.up_to = {record.position, record.hash, record.epoch, record.time_ms};
    BRAID_TRY(replay.apply(record, writes));
    for (; !bulk.empty(); bulk.pop_back()) BRAID_TRY(image.add_bulk(bulk.back()));
    BRAID_TRY(image.add(std::exchange(writes, {})));
    return record.position > previous.up_to.last ? records.add(record) : plan.go_on();
  }));
  BRAID_ASSERT(out.manifest.up_to.last == plan.up_to);
  BRAID_TRY(replay.finish());
  BRAID_TRY(records.end_file());
  commit::append_branch_effects(replay.heads(), writes);
  BRAID_TRY(image.add(std::exchange(writes, {})));
  if (plan.amend) {
    BRAID_ASSIGN(auto amendments, plan.amend());
    BRAID_TRY(image.add(std::move(amendments)));
  }
  BRAID_TRY(image.finish(out.manifest));
  out.manifest.state_format = state::kStateFormat;
  BRAID_TRY(recovery::heads_of_image(folder, out.manifest, log));
  BRAID_TRY(ensure_archive_stored(folder, out.manifest, previous));
  return out;
}

/// The writer's state store must not depend on entries that the next image leaves out.
Status copy_dropped_entries(const history::Store& store, const archive::ArchivedLog& log,
                            const TruncationPlan& plan) {
  const auto state = store.roots.get()->state;
  const recovery::LazyState* const lazy = recovery::lazy_of(*state);
  if (lazy == nullptr) return Unit{};
  if (plan.base == nullptr || plan.base->record != archive::last_reduction(*log.generation()))
    return lazy->copy();
  return lazy->copy(std::string(1, static_cast<char>(state::KeyFamily::domain_entry)));
}

}  // namespace

Result<bool> can_reduce_archive(const archive::ArchivedLog& log, const TruncationPlan& plan) {
  const auto current = log.generation();
  for (const archive::RecordFile& part : current->manifest.records) {
    BRAID_ASSIGN(const bool can_reduce, can_reduce_file(log, part, plan));
    if (can_reduce) return true;
  }
  return false;
}

Result<WrittenArchive> write_archive(const history::Store& store, const TruncationPlan& plan) {
  const archive::ArchivedLog* const log = archive::archive_of(store.log);
  BRAID_ASSERT(log != nullptr);
  BRAID_TRY(log->adopt_newest());
  BRAID_TRY(recovery::repair_nearby_key_files(*log));
  BRAID_TRY(copy_dropped_entries(store, *log, plan));
  if (plan.reduce) return write_files(store, *log, plan);
  // A later cleanup still needs witnesses.
  TruncationPlan keeping = plan;
  const RecordReducer reducer(store, *store.roots.get(), Retention{});
  keeping.reduce = [&](log::Record& record) { return reducer.reduce(record); };
  return write_files(store, *log, keeping);
}

Result<archive::Removed> finish_truncation(archive::ArchivedLog& log,
                                           const recovery::Checkpoints* checkpoints,
                                           bool spares_images) {
  BRAID_ASSIGN(const archive::Removed removed, log.remove_replaced(spares_images));
  if (checkpoints != nullptr) BRAID_TRY(checkpoints->remove_up_to(log.generation()->record));
  return removed;
}

}  // namespace braid::maintenance
