// SPDX-License-Identifier: Apache-2.0
// restore_graph() and restorable_ranges()
#include <algorithm>
#include <optional>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "base/util/references.h"
#include "base/value/value_text.h"
#include "braid/backup.h"
#include "engine/admin/transfer/backup_source.h"
#include "engine/admin/transfer/destination.h"
#include "engine/admin/transfer/salvage.h"
#include "engine/admin/transfer/timeline.h"
#include "engine/core/guarded.h"
#include "storage/remote/store/stores.h"
#include "txn/commit/erasure.h"
#include "txn/commit/record.h"

namespace braid {
namespace engine::transfer {
namespace {

/// The backups up to one, combined.
struct BackupHistory {
  /// Those whose record objects no later one has, without their files. Newest first.
  std::vector<BackupManifest> logs;
  StoredFiles files;
  /// Of the newest backup whose manifest is intact.
  FileSet loose;
  HistoryPoint end;
};

FileSet files_for(const BackupManifest& backup, StoredFile::Use use) {
  FileSet files;
  for (const auto& [path, file] : backup.files) {
    if (file.use == use) files.emplace(path, file.digest);
  }
  return files;
}

bool has_records_of(const BackupManifest& later, const BackupManifest& earlier) {
  return later.origin.archive_record == earlier.origin.archive_record &&
         later.records.size() >= earlier.records.size() &&
         later.records[earlier.records.size() - 1].object.key() ==
             earlier.records.back().object.key();
}

enum class Partial : std::uint8_t { kIgnore, kUse };

/// Adds the damaged manifests to `skipped`.
Result<BackupHistory> read_history(const BackupStore& backups, std::uint64_t newest,
                                   Partial partial, std::vector<Error>& skipped) {
  BackupHistory all;
  bool has_whole = false;
  for (std::size_t left = backups.numbers().size(); left > 0; --left) {
    const std::uint64_t number = backups.numbers()[left - 1];
    if (number > newest) continue;
    auto backup = backups.read_manifest(number);
    if (!backup && !is_damage(backup.error())) return backup.error();
    if (!backup) {
      skipped.push_back(backup.error().with("backup", number));
      continue;
    }
    add_files(all.files, *backup);
    // A later whole backup may have another history than a partial one.
    if (backup->is_partial() && (partial == Partial::kIgnore || has_whole)) continue;
    has_whole = has_whole || !backup->is_partial();
    if (all.logs.empty()) {
      all.loose = files_for(*backup, StoredFile::Use::kLoose);
      all.end = backup->info().point;
    }
    backup->files.clear();
    if (all.logs.empty() || !has_records_of(all.logs.back(), *backup))
      all.logs.push_back(*std::move(backup));
  }
  return all;
}

/// The last erasures that a restore must not undo; 0 where there is none.
struct KnownErasures {
  Position of_rows;
  Position of_name;
};

/// It reads all backups of the location, as far as they are intact.
Result<KnownErasures> find_erasures(const BackupStore& backups) {
  std::vector<Error> skipped;
  BRAID_ASSIGN(const BackupHistory all,
               read_history(backups, backups.newest(), Partial::kUse, skipped));
  KnownErasures known;
  const auto note = [&](const log::Record& record) -> Status {
    if (record.type != state::number_of(state::RecordType::erasure)) return Unit{};
    BRAID_ASSIGN(const commit::Erasure erasure, commit::erasure_of(record));
    Position& last = erasure.erased_principal.empty() ? known.of_rows : known.of_name;
    last = std::max(last, record.position);
    return Unit{};
  };
  for (const BackupManifest& backup : all.logs) {
    BackupSource source(backups, backup, all.files);
    const Position archived = backup.origin.start().last;
    const Status older =
        archived == Position{} ? Unit{} : FetchedArchive(source).read({1}, archived, note);
    const Status newer = source.read_records(backup.end().last, note);
    if (older && newer) break;  // it has all earlier records
    if (!older && !is_damage(older.error())) return older.error();
    if (!newer && !is_damage(newer.error())) return newer.error();
  }
  return known;
}

/// The new graph would have the records up to `kept`, and the actors' names as of `names`.
Status keep_erasures(const KnownErasures& known, Position kept, Position names) {
  if (kept < known.of_rows) return undoes_erasure(known.of_rows);
  return names < known.of_name ? Status(undoes_erasure(known.of_name)) : Unit{};
}

struct LogSearch {
  std::vector<RestorableRange> ranges;
  /// The restorable point that the options select.
  std::optional<Moment> match;
  /// The point that they select, if it lacks only data files.
  std::optional<Moment> without_files;
  /// What ended the search early.
  std::optional<Error> damage;
};

Result<LogSearch> search_log(BackupSource& source, const BackupManifest& backup,
                             const RestoreOptions& options) {
  LogSearch search;
  bool is_in_range = false;
  // A later commit time comes from a fast clock.
  const std::int64_t future_ms =
      std::min(backup.taken_ms, env::real_env().clock.now_ms()) + log::kClockSkewMs;
  const bool covers_time = options.time_ms && *options.time_ms <= backup.taken_ms;
  const auto walked = walk_timeline(source, backup.end().last, [&](const Moment& moment) {
    HistoryPoint point = moment.point;
    if (point.time_ms > future_ms) point.time_ms = moment.clock_ms;
    const bool is_whole = moment.has_rows && (moment.has_blobs || options.skip_damaged);
    if (is_whole) {
      if (!is_in_range) search.ranges.push_back({point, point});
      search.ranges.back().last = point;
    } else if (is_in_range) {
      search.ranges.back().last.time_ms = point.time_ms - 1;
    }
    is_in_range = is_whole;
    const bool lacks_only_files = moment.has_archive && moment.has_blobs && !moment.has_rows;
    if (covers_time && point.time_ms <= *options.time_ms) {
      search.match = is_whole ? std::optional(moment) : std::nullopt;
      search.without_files = lacks_only_files ? std::optional(moment) : std::nullopt;
    }
    if (options.commit && point.commit == options.commit && lacks_only_files &&
        !moment.is_superseded && !search.match && !search.without_files)
      search.without_files = moment;
    // The last commit before a cleanup may be restorable only together with that cleanup.
    if (options.commit && point.commit == options.commit && is_whole && !moment.is_superseded &&
        !search.match)
      search.match = moment;
  });
  if (!walked && !is_damage(walked.error())) return walked.error();
  if (!walked) search.damage = walked.error();
  if (walked && is_in_range) search.ranges.back().last.time_ms = backup.taken_ms;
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
            "choose a point in these ranges; a graph restored at a later point can still read its "
            "retained history with <at>"_refs);
}

struct RestorePoint {
  const BackupManifest* backup = nullptr;
  HistoryPoint point;
  /// Data files that the graph needs there are missing.
  bool lacks_files = false;
  /// The records that the new graph gets after the stored ones. `point` is the last of them.
  std::vector<log::Record> added = {};

  Position last_stored() const { return {point.position.value - added.size()}; }
};

/// A compaction deletes the files that it replaces, possibly before any backup has copied them. Its
/// own files hold the same rows, so they can be published directly after an earlier point. Returns
/// the records that do so; none if that does not make the point whole.
Result<std::vector<log::Record>> later_compactions(BackupSource source, Position point,
                                                   Position end) {
  std::vector<log::Record> added;
  log::LogTail tail;
  const auto collect = [&](const log::Record& record) -> Status {
    if (record.position == point) tail = {point, record.hash, record.epoch, record.time_ms};
    if (record.position <= point || record.type != state::number_of(state::RecordType::fold))
      return Unit{};
    BRAID_ASSIGN(commit::LayersChange change, commit::decode_layers_change(record));
    std::erase_if(change.folds, [&](const auto& fold) {
      return fold->up_to > point || fold->branch.value > point.value;
    });
    if (!change.folds.empty())
      added.push_back(
          chain_record(tail, commit::make_layers_change(change, env::real_env().random)));
    return Unit{};
  };
  const Status read = source.read_records(end, collect);
  if (!read && !is_damage(read.error())) return read.error();
  if (added.empty()) return added;
  source.end_with(added);
  std::size_t needed = 0;
  const auto walked = walk_timeline(source, tail.last, [&](const Moment& moment) {
    if (needed == 0 && moment.has_rows && moment.point.position > point)
      needed = moment.point.position.value - point.value;
  });
  if (!walked && !is_damage(walked.error())) return walked.error();
  added.resize(needed);
  return added;
}

/// The ranges of all logs, oldest first.
class RangeList {
 public:
  /// Requires: the logs come newest first.
  void add(const BackupManifest& backup, const LogSearch& search) {
    if (backup.origin.archive_record != origin_) earlier_ = 0;
    origin_ = backup.origin.archive_record;
    // The log of a full backup repeats the earlier ones, unless it is damaged.
    if (earlier_ > 0) {
      if (search.ranges.empty() ||
          search.ranges.back().last.position <= all_[earlier_ - 1].last.position)
        return;
      all_.erase(all_.begin(), all_.begin() + static_cast<std::ptrdiff_t>(earlier_));
    }
    all_.insert(all_.begin(), search.ranges.begin(), search.ranges.end());
    earlier_ = search.ranges.size();
    is_complete_ = !search.damage;
  }
  /// Whether a later backup has given the ranges of this one.
  bool covers(const BackupManifest& backup) const {
    return is_complete_ && backup.origin.archive_record == origin_;
  }
  const std::vector<RestorableRange>& all() const { return all_; }

 private:
  std::vector<RestorableRange> all_;
  Position origin_;
  /// How many of the first ranges are of that origin.
  std::size_t earlier_ = 0;
  bool is_complete_ = false;
};

/// `skipped` is null unless damage may be skipped.
Result<RestorePoint> find_point(const BackupStore& backups, const BackupHistory& all,
                                const RestoreOptions& options, const KnownErasures& erasures,
                                std::vector<Error>* skipped) {
  RangeList ranges;
  RestorePoint found;
  for (const BackupManifest& backup : all.logs) {
    if (ranges.covers(backup) && skipped == nullptr) continue;
    // The commit was found together with an erasure that this backup lacks.
    if (found.backup != nullptr && backup.end().last < erasures.of_rows) break;
    BackupSource source(backups, backup, all.files, skipped);
    BRAID_ASSIGN(LogSearch search, search_log(source, backup, options));
    if (search.damage && skipped == nullptr) return *search.damage;
    if (search.damage) add_once(*skipped, *search.damage);
    std::vector<log::Record> added;
    if (const auto& wanted = search.without_files) {
      BRAID_ASSIGN(added, later_compactions(source, wanted->point.position, backup.end().last));
    }
    if (!added.empty()) {
      search.match = search.without_files;
      search.match->point.position = added.back().position;
    }
    if (search.match) found = {&backup, search.match->point, false, std::move(added)};
    // An earlier backup may have the commit's own record.
    const bool is_final = !search.match || options.time_ms || search.match->is_commit;
    if (found.backup != nullptr && is_final) break;
    ranges.add(backup, search);
  }
  if (found.backup == nullptr) return not_restorable(ranges.all(), options);
  return found;
}

/// The latest point whose records and data files are intact. If a file is lost that all points
/// since a truncation need, the last of those, because a repair can still save most of it.
Result<RestorePoint> find_last_intact(const BackupStore& backups, const BackupHistory& all,
                                      std::vector<Error>& skipped) {
  RestorePoint found;
  for (const BackupManifest& backup : all.logs) {
    if (backup.end().last <= found.point.position) continue;
    BackupSource source(backups, backup, all.files, &skipped);
    RestorePoint best;
    const auto walked = walk_timeline(source, backup.end().last, [&](const Moment& moment) {
      if (moment.has_rows || (moment.has_archive && (best.backup == nullptr || best.lacks_files)))
        best = {&backup, moment.point, !moment.has_rows};
    });
    if (best.point.position > found.point.position) found = best;
    if (!walked && !is_damage(walked.error())) return walked.error();
    if (!walked) add_once(skipped, walked.error());
  }
  if (found.backup != nullptr) return found;
  const Error nothing(ErrorCode::corrupt, "the damage leaves nothing that can be restored");
  return skipped.empty() ? nothing : nothing.with("cause", to_string(skipped.front()));
}

/// The new graph is damaged as the source is.
Result<CopyReport> fill_with_intact_files(Source& source, Selection selection,
                                          const RepairOptions& target,
                                          std::vector<std::string>& lost) {
  BRAID_ASSIGN(NeededFiles needed, walk_timeline(source, selection.point.position));
  for (const auto& [name_space, digest] : needed.missing_blobs)
    lost.push_back(fmt::format("the blob {} in the namespace {}", digest, name_space));
  const auto add_intact = [&](const FileSet& files) -> Status {
    for (const DataFile& file : files) {
      BRAID_ASSIGN(const bool is_intact, source.has(file));
      if (is_intact) {
        selection.files.insert(file);
      } else {
        lost.push_back(base::plain(fmt::format(
            "the file {}, which the new graph needs; run \"<@repair>\" on it"_refs, file.first)));
      }
    }
    return Unit{};
  };
  BRAID_TRY(add_intact(needed.files));
  FileSet with_chunks = selection.files;
  BRAID_TRY(add_fragment_chunks(source, with_chunks));
  std::erase_if(with_chunks,
                [&](const DataFile& file) { return selection.files.contains(file.first); });
  BRAID_TRY(add_intact(with_chunks));
  BRAID_ASSIGN(CopyReport report, fill_graph(source, selection, target.into, target));
  const Status prepared = prepare_graph(target.into, target);
  if (!prepared && !is_damage(prepared.error())) return prepared.error();
  return report;
}

void note_lost_records(const BackupStore& backups, const BackupHistory& all, Position kept,
                       std::vector<std::string>& lost) {
  lost.push_back(fmt::format("the log records {} to {}, on all branches and domains",
                             kept.next().value, all.end.position.value));
  note_lost_protections(lost);
  for (const BackupManifest& backup : all.logs) {
    if (backup.end().last <= kept) continue;
    const auto note = [&](const log::Record& record) {
      if (record.position > kept) note_lost_erasure(record, lost);
      return Status(Unit{});
    };
    BackupSource source(backups, backup, all.files);
    // Damage has been reported already.
    if (const Position archived = backup.origin.start().last; archived > kept)
      std::ignore = FetchedArchive(source).read(kept.next(), archived, note);
    std::ignore = source.read_records(backup.end().last, note);
  }
}

Result<CopyReport> restore_intact_part(const BackupStore& backups, std::uint64_t number,
                                       std::string_view destination, const RestoreOptions& options,
                                       const KnownErasures& erasures) {
  std::vector<Error> skipped;
  BRAID_ASSIGN(const BackupHistory all, read_history(backups, number, Partial::kUse, skipped));
  std::vector<std::string> lost;
  if (!all.logs.empty()) {
    const BackupManifest& newest = all.logs.front();
    // An older manifest that is damaged takes nothing from a newer backup.
    const auto is_newer = [&](std::uint64_t other) {
      return newest.number < other && other <= number;
    };
    skipped.erase(skipped.begin() + std::ranges::count_if(backups.numbers(), is_newer),
                  skipped.end());
    if (!skipped.empty()) lost.push_back(fmt::format("the backups after backup {}", newest.number));
    if (newest.is_partial()) skipped.push_back(backups.partial(newest));
  }
  const bool has_point = options.commit || options.time_ms;
  BRAID_ASSIGN(const RestorePoint found, has_point
                                             ? find_point(backups, all, options, erasures, &skipped)
                                             : find_last_intact(backups, all, skipped));
  BRAID_TRY(keep_erasures(erasures, found.last_stored(), all.end.position));
  if (!has_point && found.point.position < all.end.position)
    note_lost_records(backups, all, found.point.position, lost);
  BackupSource source(backups, *found.backup, all.files, &skipped);
  source.end_with(found.added);
  LooseFiles loose;
  for (const DataFile& file : all.loose) {
    BRAID_ASSIGN(const bool is_intact, source.has(file));
    if (!is_intact) {
      lost.push_back("the file " + file.first);
      continue;
    }
    std::string& bytes = loose[file.first];
    BRAID_TRY(source.read_file(file, [&](std::string_view piece) -> Status {
      bytes += piece;
      return Unit{};
    }));
  }
  const RepairOptions target{
      static_cast<const CopyOptions&>(options), std::string(destination), {}, "restore"};
  BRAID_ASSIGN(CopyReport report,
               found.lacks_files
                   ? fill_with_intact_files(source, {found.point, {}, loose}, target, lost)
                   : fill_without_lost_blobs(source, found.point, loose, target, lost));
  report.skipped = std::move(skipped);
  report.lost = std::move(lost);
  return report;
}

Result<CopyReport> fill_from_backup(const BackupStore& backups, std::uint64_t number,
                                    std::string_view destination, const RestoreOptions& options,
                                    const KnownErasures& erasures) {
  BRAID_ASSIGN(const BackupManifest newest, backups.read_manifest(number));
  if (newest.is_partial()) return backups.partial(newest);
  // Also for an earlier point, so that an erased actor name does not return.
  Selection selection{newest.info().point, files_for(newest, StoredFile::Use::kLoose), {}};
  if (!options.commit && !options.time_ms) {
    BRAID_TRY(keep_erasures(erasures, newest.end().last, newest.end().last));
    selection.files.merge(files_for(newest, StoredFile::Use::kCurrent));
    StoredFiles files;
    add_files(files, newest);
    BackupSource source(backups, newest, files);
    return fill_graph(source, selection, destination, options);
  }
  std::vector<Error> older;  // their loss only narrows what can be restored
  BRAID_ASSIGN(const BackupHistory all, read_history(backups, number, Partial::kIgnore, older));
  BRAID_ASSIGN(const RestorePoint found, find_point(backups, all, options, erasures, nullptr));
  BRAID_TRY(keep_erasures(erasures, found.last_stored(), newest.end().last));
  BackupSource source(backups, *found.backup, all.files);
  source.end_with(found.added);
  BRAID_ASSIGN(NeededFiles needed, walk_timeline(source, found.point.position));
  selection.point = found.point;
  selection.files.merge(needed.files);
  BRAID_TRY(add_fragment_chunks(source, selection.files));
  return fill_graph(source, selection, destination, options);
}

Result<CopyReport> restore_location(std::string_view location, std::string_view destination,
                                    const RestoreOptions& options) {
  if (options.commit && options.time_ms)
    return Error(ErrorCode::bad_request, "specify either a commit or a time, not both");
  if (destination.empty() || is_inside(destination, location) ||
      is_inside(options.objects, location)) {
    return Error(ErrorCode::bad_request, "the new graph needs a location outside the backup")
        .with("backup", store::printable(location));
  }
  BRAID_ASSIGN(const auto backups, BackupStore::open(location));
  const std::uint64_t number = options.backup.value_or(backups.newest());
  if (!std::ranges::binary_search(backups.numbers(), number)) {
    return Error(ErrorCode::not_found, fmt::format("there is no backup {}", number))
        .with("remedy", "\"<@backups list>\" shows the backups"_refs);
  }
  const bool may_omit_records =
      options.commit || options.time_ms || options.skip_damaged || number != backups.newest();
  KnownErasures erasures;
  if (may_omit_records && !options.before_erasure) {
    BRAID_ASSIGN(erasures, find_erasures(backups));
  }
  if (options.skip_damaged)
    return restore_intact_part(backups, number, destination, options, erasures);
  BRAID_ASSIGN(const auto report,
               fill_from_backup(backups, number, destination, options, erasures));
  BRAID_TRY(prepare_graph(destination, options));
  return report;
}

}  // namespace
}  // namespace engine::transfer

Result<CopyReport> restore_graph(std::string_view location, std::string_view destination,
                                 const RestoreOptions& options) {
  return engine::guarded(
      [&] { return engine::transfer::restore_location(location, destination, options); });
}

Result<std::vector<RestorableRange>> restorable_ranges(std::string_view location) {
  std::vector<Error> skipped;
  auto ranges = restorable_ranges(location, skipped);
  if (!ranges) return ranges;
  // The loss of an older manifest only narrows the ranges.
  BRAID_ASSIGN(const auto backups, engine::transfer::BackupStore::open(location));
  for (const Error& error : skipped) {
    const std::string* const number = error.detail("backup");
    if (number == nullptr || *number == std::to_string(backups.newest())) return error;
  }
  return ranges;
}

Result<std::vector<RestorableRange>> restorable_ranges(std::string_view location,
                                                       std::vector<Error>& skipped) {
  namespace transfer = engine::transfer;
  return engine::guarded([&]() -> Result<std::vector<RestorableRange>> {
    BRAID_ASSIGN(const auto backups, transfer::BackupStore::open(location));
    BRAID_ASSIGN(const auto all, transfer::read_history(backups, backups.newest(),
                                                        transfer::Partial::kIgnore, skipped));
    transfer::RangeList ranges;
    for (const transfer::BackupManifest& backup : all.logs) {
      if (ranges.covers(backup)) continue;
      transfer::BackupSource source(backups, backup, all.files);
      BRAID_ASSIGN(const auto search, transfer::search_log(source, backup, {}));
      if (search.damage) transfer::add_once(skipped, *search.damage);
      ranges.add(backup, search);
    }
    return ranges.all();
  });
}

}  // namespace braid
