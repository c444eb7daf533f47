// SPDX-License-Identifier: Apache-2.0
// restore_graph() and restorable_ranges()
#include <algorithm>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "braid/backup.h"
#include "columnar/value_text.h"
#include "engine/guarded.h"
#include "engine/transfer/backup_store.h"
#include "engine/transfer/destination.h"
#include "engine/transfer/timeline.h"

namespace braid {
namespace engine::transfer {
namespace {

using StoredFiles = std::map<std::string, StoredFile>;

/// The records of one backup, with the files of any.
class BackupSource final : public Source {
 public:
  BackupSource(const BackupStore& backups, const BackupManifest& backup, const StoredFiles& files)
      : backups_(backups), backup_(backup), files_(files) {}

  const Origin& origin() const override { return backup_.origin; }

  Status read_records(Position last, const log::RecordVisitor& visit) override {
    log::LogTail before = origin().start();
    for (const StoredRecords& stored : backup_.records) {
      if (before.last >= last) break;
      BRAID_ASSIGN(const std::string bytes, backups_.read(stored.object));
      BRAID_ASSIGN(const auto records, decode_stored_records(bytes, before));
      if (records.empty() || records.back().hash != stored.end.hash ||
          records.back().position != stored.end.last)
        return backups_.damaged(stored.object.key(), "log records break the hash chain");
      for (const log::Record& record : records) {
        if (record.position <= last) BRAID_TRY(visit(record));
      }
      before = stored.end;
    }
    return Unit{};
  }

  Status read_file(const DataFile& file, const ByteSink& sink) override {
    BRAID_ASSIGN(const StoredFile* const stored, find(file));
    base::Sha256 sum;
    for (const ObjectRef& part : stored->parts) {
      BRAID_ASSIGN(const std::string bytes, backups_.read(part));
      sum.update(bytes);
      BRAID_TRY(sink(bytes));
    }
    return check_file_digest(file, sum.finish());
  }

  Result<bool> has(const DataFile& file) override { return files_.contains(file.first); }

  Result<std::vector<base::Digest>> chunks_of(const DataFile& file) override {
    BRAID_ASSIGN(const StoredFile* const stored, find(file));
    return stored->chunks;
  }

 private:
  Result<const StoredFile*> find(const DataFile& file) const {
    const auto found = files_.find(file.first);
    if (found != files_.end()) return &found->second;
    return backups_.damaged(manifest_key(backup_.number), "the backup lacks " + file.first);
  }

  const BackupStore& backups_;
  const BackupManifest& backup_;
  const StoredFiles& files_;
};

/// The backups up to one, combined.
struct BackupHistory {
  /// For each origin, the last backup, which has the records of the others. Newest first.
  std::vector<BackupManifest> logs;
  StoredFiles files;
};

Result<BackupHistory> read_history(const BackupStore& backups, std::uint64_t newest) {
  BackupHistory all;
  for (std::size_t left = backups.numbers().size(); left > 0; --left) {
    const std::uint64_t number = backups.numbers()[left - 1];
    if (number > newest) continue;
    auto backup = backups.read_manifest(number);
    // The loss of an older backup only narrows what can be restored.
    if (!backup && number < newest && is_damage(backup.error())) continue;
    if (!backup) return backup.error();
    all.files.merge(std::exchange(backup->files, {}));
    if (all.logs.empty() || all.logs.back().origin.archive_record != backup->origin.archive_record)
      all.logs.push_back(*std::move(backup));
  }
  return all;
}

struct LogSearch {
  std::vector<RestorableRange> ranges;
  /// The restorable point that the options select.
  std::optional<Moment> match;
};

Result<LogSearch> search_log(BackupSource& source, const BackupManifest& backup,
                             const RestoreOptions& options) {
  LogSearch search;
  bool is_in_range = false;
  const bool covers_time = options.time_ms && *options.time_ms <= backup.taken_ms;
  BRAID_TRY(walk_timeline(source, backup.end().last, [&](const Moment& moment) {
    const HistoryPoint& point = moment.point;
    const bool is_whole = moment.has_rows && moment.has_blobs;
    if (is_whole) {
      if (!is_in_range) search.ranges.push_back({point, point});
      search.ranges.back().last = point;
    } else if (is_in_range) {
      search.ranges.back().last.time_ms = point.time_ms - 1;
    }
    is_in_range = is_whole;
    if (covers_time && point.time_ms <= *options.time_ms)
      search.match = is_whole ? std::optional(moment) : std::nullopt;
    // The last commit before a cleanup may be restorable only together with that cleanup.
    if (options.commit && point.commit == options.commit && is_whole && !moment.is_superseded &&
        !search.match)
      search.match = moment;
  }));
  if (is_in_range) search.ranges.back().last.time_ms = backup.taken_ms;
  return search;
}

std::string point_text(const HistoryPoint& point) {
  return fmt::format("{} ({})", columnar::to_text(DateTime{point.time_ms}),
                     point.commit ? point.commit->to_string() : "no commit");
}

Error not_restorable(const std::vector<RestorableRange>& ranges, const RestoreOptions& options) {
  constexpr std::size_t kRangesShown = 10;
  const std::size_t skipped = ranges.size() - std::min(ranges.size(), kRangesShown);
  std::string text = skipped == 0 ? "" : fmt::format("{} earlier ranges", skipped);
  for (std::size_t i = skipped; i < ranges.size(); ++i) {
    text += fmt::format("{}{} to {}", text.empty() ? "" : "; ", point_text(ranges[i].first),
                        point_text(ranges[i].last));
  }
  return Error(ErrorCode::not_found,
               fmt::format("the backups cannot restore the graph as of this {}",
                           options.commit ? "commit" : "time"))
      .with("restorable", text)
      .with("remedy",
            "choose a point in these ranges; a graph restored at a later point can still read "
            "its retained history with --at");
}

struct RestorePoint {
  const BackupManifest* backup = nullptr;
  HistoryPoint point;
};

Result<RestorePoint> find_point(const BackupStore& backups, const BackupHistory& all,
                                const RestoreOptions& options) {
  std::vector<RestorableRange> ranges;
  RestorePoint found;
  for (const BackupManifest& backup : all.logs) {
    BackupSource source(backups, backup, all.files);
    BRAID_ASSIGN(const LogSearch search, search_log(source, backup, options));
    if (search.match) found = {&backup, search.match->point};
    // An earlier backup may have the commit's own record.
    const bool is_final = !search.match || options.time_ms || search.match->is_commit;
    if (found.backup != nullptr && is_final) break;
    ranges.insert(ranges.begin(), search.ranges.begin(), search.ranges.end());
  }
  if (found.backup == nullptr) return not_restorable(ranges, options);
  return found;
}

FileSet files_for(const BackupManifest& backup, StoredFile::Use use) {
  FileSet files;
  for (const auto& [path, file] : backup.files) {
    if (file.use == use) files.emplace(path, file.digest);
  }
  return files;
}

Result<CopyReport> fill_from_backup(const BackupStore& backups, std::string_view destination,
                                    const RestoreOptions& options) {
  const std::uint64_t number = options.backup.value_or(backups.newest());
  if (!std::ranges::binary_search(backups.numbers(), number)) {
    return Error(ErrorCode::not_found, fmt::format("there is no backup {}", number))
        .with("remedy", "\"braid backups list\" shows the backups");
  }
  BRAID_ASSIGN(const BackupManifest newest, backups.read_manifest(number));
  // Also for an earlier point, so that an erased actor name does not return.
  Selection selection{newest.info().point, files_for(newest, StoredFile::Use::kLoose), {}};
  if (!options.commit && !options.time_ms) {
    selection.files.merge(files_for(newest, StoredFile::Use::kCurrent));
    BackupSource source(backups, newest, newest.files);
    return fill_graph(source, selection, destination, options);
  }
  BRAID_ASSIGN(const BackupHistory all, read_history(backups, number));
  BRAID_ASSIGN(const RestorePoint found, find_point(backups, all, options));
  BackupSource source(backups, *found.backup, all.files);
  BRAID_ASSIGN(NeededFiles needed, walk_timeline(source, found.point.position));
  selection.point = found.point;
  selection.files.merge(needed.files);
  BRAID_TRY(add_fragment_chunks(source, selection.files));
  return fill_graph(source, selection, destination, options);
}

}  // namespace
}  // namespace engine::transfer

Result<CopyReport> restore_graph(std::string_view location, std::string_view destination,
                                 const RestoreOptions& options) {
  namespace transfer = engine::transfer;
  if (options.commit && options.time_ms)
    return Error(ErrorCode::bad_request, "specify either a commit or a time, not both");
  return engine::guarded([&]() -> Result<CopyReport> {
    BRAID_ASSIGN(const auto backups, transfer::BackupStore::open(location));
    BRAID_ASSIGN(const auto report, transfer::fill_from_backup(backups, destination, options));
    BRAID_TRY(transfer::prepare_graph(destination, options));
    return report;
  });
}

Result<std::vector<RestorableRange>> restorable_ranges(std::string_view location) {
  namespace transfer = engine::transfer;
  return engine::guarded([&]() -> Result<std::vector<RestorableRange>> {
    BRAID_ASSIGN(const auto backups, transfer::BackupStore::open(location));
    BRAID_ASSIGN(const auto all, transfer::read_history(backups, backups.newest()));
    std::vector<RestorableRange> ranges;
    for (const transfer::BackupManifest& backup : all.logs) {
      transfer::BackupSource source(backups, backup, all.files);
      BRAID_ASSIGN(const auto search, transfer::search_log(source, backup, {}));
      ranges.insert(ranges.begin(), search.ranges.begin(), search.ranges.end());
    }
    return ranges;
  });
}

}  // namespace braid
