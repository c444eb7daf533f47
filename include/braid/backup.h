// SPDX-License-Identifier: Apache-2.0
// Copies, backups, restores and repairs of a whole graph (docs/user/administration/backup.md,
// recovery.md). A location is a directory or a storage URL (storage.h). Layer: admin.
// Threads: any.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "braid/graph.h"
#include "braid/progress.h"

namespace braid {

/// The whole graph, with all branches and domains, as of one log record.
struct HistoryPoint {
  Position position;
  /// Of that record, in milliseconds since 1970.
  std::int64_t time_ms = 0;
  /// The last commit up to there, on any branch or domain.
  std::optional<CommitId> commit = {};
};

/// What a call has transferred.
struct TransferCounts {
  std::uint64_t records = 0;
  std::uint64_t files = 0;
  std::uint64_t bytes = 0;
};

struct CopyOptions {
  /// As InitOptions::objects, for the new graph.
  std::string objects = {};
  /// For the graphs that the call opens.
  OpenOptions open = {};
};

struct CopyReport {
  GraphId graph;
  HistoryPoint point;
  TransferCounts copied;
  /// Of copy_graph(): the source has records that the copy lacks.
  bool source_changed = false;
  /// With RestoreOptions::skip_damaged: the damage that was met, and what the new graph lacks.
  std::vector<Error> skipped = {};
  std::vector<std::string> lost = {};
};

/// Creates a graph with the id, history and content of `source`, which may be written to meanwhile.
/// `already_exists` unless the destination is empty or holds an interrupted copy or restore;
/// `corrupt` {file} if the source is damaged; `unsupported` for a graph in memory.
/// The copy has every commit that was acknowledged before the call. If the source's writer has
/// crashed, it is opened for writing to recover it; `unavailable` if that fails, or if a stalled
/// writer does not continue within the source's OpenOptions::lock_wait_ms.
Result<CopyReport> copy_graph(const Graph& source, std::string_view destination,
                              const CopyOptions& options = {});

struct BackupInfo {
  /// Counts from 1 in each backup location.
  std::uint64_t number = 0;
  GraphId graph;
  /// The backup has the commits that were acknowledged before this time.
  std::int64_t taken_ms = 0;
  HistoryPoint point;
  /// Including the objects that it shares with other backups.
  std::uint64_t size_bytes = 0;
  /// What a partial backup lacks; empty for a whole one.
  std::vector<std::string> omitted = {};
};

struct BackupOptions {
  /// Shares no object with earlier backups.
  bool full = false;
  /// Makes a partial backup instead of failing, if the graph is damaged or cannot be recovered.
  bool skip_damaged = false;
  ProgressFunction progress = {};
};

struct BackupReport {
  BackupInfo backup;
  TransferCounts copied;
  /// Files that the previous backup already had.
  std::uint64_t files_reused = 0;
  /// Only of a partial backup: the last commits may be absent, because their writer has stalled or
  /// crashed. See Graph::awaits_recovery().
  bool awaits_recovery = false;
  /// The damage that was found in earlier backups. This backup does not depend on those objects.
  std::vector<Error> findings = {};
};

/// Adds a backup to a location. `precondition_failed` {graph} if that holds another graph or a
/// history that `source` does not continue; `locked` or `busy` if another backup writes there.
/// Otherwise as copy_graph(). It reads every earlier object that the new backup shares.
Result<BackupReport> backup_graph(const Graph& source, std::string_view location,
                                  const BackupOptions& options = {});

/// Without `commit` and `time_ms`, the graph is restored as of the backup.
struct RestoreOptions : CopyOptions {
  std::optional<CommitId> commit = {};
  std::optional<std::int64_t> time_ms = {};
  /// Ignores the backups after this one.
  std::optional<std::uint64_t> backup = {};
  /// Restores as much as is intact of a damaged or partial backup, instead of failing.
  bool skip_damaged = false;
  /// Allows the new graph to lack an erasure that any backup in the location has.
  bool before_erasure = false;
};

/// `not_found` {restorable} for a commit or time that cannot be restored; `corrupt` for a damaged
/// or partial backup; `bad_request` for a destination inside `location`; `precondition_failed` with
/// the reason `erasure` if erased data would return. Otherwise as copy_graph().
Result<CopyReport> restore_graph(std::string_view location, std::string_view destination,
                                 const RestoreOptions& options = {});

/// Oldest first. `not_found` if there is none.
Result<std::vector<BackupInfo>> list_backups(std::string_view location);
/// The same, but a damaged manifest is added to `skipped` instead of failing the call.
Result<std::vector<BackupInfo>> list_backups(std::string_view location,
                                             std::vector<Error>& skipped);

struct RestorableRange {
  HistoryPoint first;
  /// Its time is the latest that restores this point.
  HistoryPoint last;
};
/// Oldest first. Reads the log records of the backups.
Result<std::vector<RestorableRange>> restorable_ranges(std::string_view location);
/// The same, but damage is added to `skipped` instead of failing the call.
Result<std::vector<RestorableRange>> restorable_ranges(std::string_view location,
                                                       std::vector<Error>& skipped);

struct BackupCheck {
  std::uint64_t backups = 0;
  std::uint64_t objects = 0;
  std::uint64_t bytes = 0;
  /// One for each missing or altered object, with the newest `backup` that needs it, and one more
  /// if the newest backup is partial.
  std::vector<Error> findings;
};
/// Reads every object of every backup and compares its digest.
Result<BackupCheck> check_backups(std::string_view location);

/// A backup stays if either option keeps it, or if neither is given. Partial backups do not count,
/// and the newest whole one always stays.
struct PruneOptions {
  std::optional<std::uint64_t> keep_backups = {};
  std::optional<std::int64_t> older_than_ms = {};
};
struct PruneReport {
  std::uint64_t backups_removed = 0;
  std::uint64_t objects_removed = 0;
  std::uint64_t bytes_removed = 0;
};
/// Deletes backups, then the objects that no other backup needs. Safe beside backup_graph().
/// It first reads the whole backups that stay, and deletes nothing if one of them is `corrupt`.
Result<PruneReport> prune_backups(std::string_view location, const PruneOptions& options);

struct RepairOptions : CopyOptions {
  /// Where to salvage a graph whose authoritative data is damaged. Empty: only report.
  std::string into = {};
  /// Salvages the current rows of this branch instead of the history up to the damage.
  std::string rows_of = {};
  /// Recorded in the commits that a salvage adds.
  std::string actor = "unknown";
  /// Allows a salvage to end before an erasure of rows.
  bool before_erasure = false;
};

struct RepairReport {
  enum class Outcome : std::uint8_t {
    kRebuilt,   ///< the authoritative data is intact, and derived files were rebuilt in place
    kDamaged,   ///< nothing was written; the other fields say what a salvage would do
    kSalvaged,  ///< RepairOptions::into holds a new graph
  };
  Outcome outcome = Outcome::kRebuilt;
  std::vector<Error> findings;
  /// The end of the salvaged history. Absent if only rows are salvaged.
  std::optional<HistoryPoint> point;
  /// A lower bound, because the end of the log may be missing.
  std::uint64_t records_lost = 0;
  /// The first 1,000 lost commits whose records can still be read.
  std::vector<CommitId> commits_lost;
  /// Everything that the new graph lacks, as text.
  std::vector<std::string> lost;
};

/// Never changes a graph whose authoritative data is damaged. `corrupt` if nothing can be salvaged;
/// `locked` if derived files are to be rebuilt while a writer has the graph.
Result<RepairReport> repair_graph(std::string_view location, const RepairOptions& options = {});

}  // namespace braid
