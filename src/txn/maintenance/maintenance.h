// SPDX-License-Identifier: Apache-2.0
// Keeps a graph compact: folds delta rows into fragments and merges small or sparse fragments, in
// the background or when asked (`optimize`); gives up history and removes what nobody can read any
// more (`cleanup`); has checkpoints made. Content never changes (docs/decisions/0010).
//
// Invariants
//   G6  A fold is published only if no other changed the table's layers since it was worked out.
//   G7  A floor or gap ends only at a fold that every held root knows, and covers no version that
//       they, living forks, the asked-for retention and, unless the disk stays full, confirmed
//       writes with whole records may read. The fold's files are, byte for byte, what was written:
//       what they were made from goes.
//   G8  An entry of the state is erased only if a durable record has put it below a floor or in a
//       gap, or has deleted its branch and nobody was forked from it later (C12).
//   G17 A version of a domain entry is erased only if every held root sees a later one; a
//       tombstone only after all earlier versions.
// Threads: any, for every public function; one piece of work at a time.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "base/env/env.h"
#include "base/env/mutex.h"
#include "braid/graph_types.h"
#include "storage/fragments/fragment_store.h"
#include "storage/manifest/root.h"
#include "storage/table/fold_builder.h"
#include "txn/commit/sequencer.h"
#include "txn/commit/state_applier.h"
#include "txn/maintenance/failure_counts.h"
#include "txn/maintenance/kept_versions.h"
#include "txn/recovery/checkpoints.h"
#include "txn/write/writer.h"

namespace braid::maintenance {

/// In shared storage, every new machine downloads and replays the records that are not packed.
struct SharedPacking {
  /// The size of these records. It sends no request.
  std::function<std::uint64_t()> unpacked_bytes;
  /// False for a server, which packs in the background, and whose successor waits while it closes.
  bool packs_at_close = true;
};

struct MaintenanceOptions {
  /// Folds without being asked.
  bool in_background = true;
  /// Bytes of a table's delta rows at which it is folded; of the fragments pinned since its last
  /// fold, how many that may have the same id, and how many in all: a large load makes many that
  /// are apart, of which a look-up asks one.
  std::uint64_t fold_bytes = std::uint64_t{32} << 20;
  std::size_t fold_fragments = 16;
  std::size_t fold_fragments_apart = 256;
  /// The fewest unflushed rows for which a table is flushed early (early_flush.h).
  std::uint64_t early_flush_rows = 2048;
  table::FoldOptions fold = {};
  /// TruncationPlan::file_bytes; a quarter of its `sort_bytes`.
  std::uint64_t archive_file_bytes = std::uint64_t{16} << 20;
  /// A checkpoint is due so many records after the last one, or half as many as that one covers:
  /// each copies the whole state, and all together cost no more than a few times the last.
  std::uint64_t checkpoint_records = 500'000;
  /// The 2 of "half as many" above.
  std::uint64_t checkpoint_divisor = 2;
  /// The newest checkpoint in shared storage, which this handle may not have a copy of.
  Position shared_checkpoint = {};
  /// OpenOptions::pack_log; the fewest records that optimize and cleanup pack, and that the
  /// background packs.
  bool packs_log = false;
  std::uint64_t pack_records = 512;
  std::uint64_t background_pack_records = 2048;
  std::optional<SharedPacking> shared = {};
};

class FlushSchedule;
class Sweeper;
struct TruncationPlan;
struct WrittenArchive;

/// Asked between the steps of a cleanup. If true, the cleanup returns what it has done so far.
/// Once true, it must stay true.
using ShouldYield = std::function<bool()>;

class Maintenance {
 public:
  /// What it works on outlives it.
  struct Parts {
    const write::Writer& writer;
    const manifest::RootHolder& roots;
    commit::Sequencer& sequencer;
    commit::StateApplier& applier;
    state::State& state;
    log::CommitLog& log;
    /// Or why this state can have none.
    Result<const recovery::Checkpoints*> checkpoints;
    /// The oldest root that another handle holds. Call show_what_went() first.
    std::function<Result<std::optional<Position>>()> oldest_reader;
    std::shared_ptr<Sweeper> sweeper;
  };

  Maintenance(const Parts& parts, const MaintenanceOptions& options);
  ~Maintenance();

  /// Folds every table of every branch that gains by it.
  Result<OptimizeReport> optimize(const OptimizeOptions& options) BRAID_EXCLUDES(mutex_);
  /// Decides which versions the options keep. No merge may run meanwhile, and no job may be
  /// submitted or resumed until the cleanup ends.
  Result<RetentionPlan> plan_cleanup(const CleanupOptions& options,
                                     std::shared_ptr<CleanupCache> cache) const;
  /// For plan_cleanup(). Null if the options expire nothing.
  std::shared_ptr<CleanupCache> load_cleanup_cache(const CleanupOptions& options) const;
  /// What the plan keeps stays readable, as does everything that readers hold.
  Result<CleanupReport> cleanup(const CleanupOptions& options, const RetentionPlan& plan,
                                const ShouldYield& should_yield = {}) BRAID_EXCLUDES(mutex_);
  /// Runs `work` while nothing is folded, cleaned or packed.
  void while_paused(const std::function<void()>& work) BRAID_EXCLUDES(mutex_);

  /// Told of what the state has applied, in order. Threads: one.
  void note_applied(const std::vector<state::StateWrite>& writes) BRAID_EXCLUDES(meter_mutex_);
  /// Ends a fold that is under way, which is discarded, and waits for other work. Whoever comes
  /// later hears `unavailable`.
  void stop() BRAID_EXCLUDES(mutex_);
  /// After stop(): the early flushes of a process that ends before they run in the background.
  /// In shared storage it also packs the log, if that is due.
  void flush_before_close() BRAID_EXCLUDES(mutex_);
  /// Flushes and packs now, if earlier writers were killed long after a packing became due.
  void pack_if_overdue() BRAID_EXCLUDES(mutex_);
  /// Replaces the damaged image of the newest packing by packing again from its base. `corrupt` if
  /// the base or a later record is damaged too.
  Status repack() BRAID_EXCLUDES(mutex_);
  const FailureCounts& failures() const { return failures_; }

 private:
  using Table = std::pair<TableId, BranchIncarnation>;

  /// What the folding of a table came to.
  struct Folded {
    std::size_t fragments_before = 0;
    std::size_t fragments_after = 0;
  };
  /// nullopt: nothing is gained.
  Result<std::optional<Folded>> fold(const Table& table, const table::FoldOptions& options)
      BRAID_REQUIRES(mutex_);
  /// Only flushes, if the disk `is_low` on space or the compaction does not fit.
  Result<std::optional<Folded>> fold_within_space(const Table& table,
                                                  const table::FoldOptions& options, bool is_low)
      BRAID_REQUIRES(mutex_);
  /// Rewrites the files that have deleted rows, and deletes each before it writes the next.
  Status compact_file_by_file(CleanupReport& report) BRAID_REQUIRES(mutex_);
  /// Replaces the value files that have expired values, as many at a time as the disk takes.
  Status replace_value_files_in_turns(CleanupReport& report) BRAID_REQUIRES(mutex_);
  Status publish(const table::Fold& fold, const manifest::Root& root) BRAID_REQUIRES(mutex_);

  Result<OptimizeReport> fold_all(const OptimizeOptions& options) BRAID_EXCLUDES(mutex_);
  Result<CleanupReport> remove_unneeded(const CleanupOptions& options) BRAID_REQUIRES(mutex_);
  Status erase_and_purge(const CleanupOptions& options, CleanupReport& report)
      BRAID_REQUIRES(mutex_);
  /// Publishes the folds that let all other versions expire (horizon_folds.h).
  Status fold_at_horizons(const KeptVersions& kept, std::size_t value_files_max)
      BRAID_REQUIRES(mutex_);
  /// Returns whether it published any. `reader` is the table's branch, or a fork if that is
  /// deleted.
  Result<bool> fold_at_horizon(const Table& table, BranchIncarnation reader,
                               const KeptVersions& kept, std::size_t value_files_max)
      BRAID_REQUIRES(mutex_);
  Status prepare_floors(std::size_t value_files_max = SIZE_MAX) BRAID_REQUIRES(mutex_);
  /// Gives short reads and writes a moment to release the roots from before this call.
  void let_readers_finish();
  /// Moves the log into the archive. No record after `whole_after` is reduced.
  Status truncate_log(const CleanupOptions& options, Position whole_after, CleanupReport& report)
      BRAID_REQUIRES(mutex_);
  TruncationPlan truncation_plan() const;
  /// Appends the truncation record if the files were written, and deletes the unused files.
  Status commit_archive(const Result<WrittenArchive>& written, CleanupReport& report)
      BRAID_REQUIRES(mutex_);
  /// False if nothing has expired since the last purge, and the live log is short.
  Result<bool> is_purge_due(const CleanupOptions& options) BRAID_REQUIRES(mutex_);
  /// The unpacked log in percent of the size at which a packing is due.
  std::uint64_t unpacked_percent(std::uint64_t records_min) const;
  bool is_pack_due(std::uint64_t records_min) const { return unpacked_percent(records_min) >= 100; }
  /// Moves the log into the archive without removing data, if that is due and there is space.
  Status pack_log(std::uint64_t records_min) BRAID_EXCLUDES(mutex_);
  Status pack(bool starts_at_base) BRAID_REQUIRES(archive_mutex_) BRAID_EXCLUDES(mutex_);
  /// The same in the foreground of a short process, after the early flushes of all branches.
  void flush_and_pack() BRAID_EXCLUDES(mutex_);
  env::NextStep pack_step() BRAID_EXCLUDES(mutex_);
  Status remove_truncated(CleanupReport& report) BRAID_REQUIRES(mutex_);
  /// Truncates the log, and removes the remaining expired data from the state store's files.
  Status purge(const CleanupOptions& options, CleanupReport& report) BRAID_REQUIRES(mutex_);

  /// Whether the history stays that confirmed writes need to be published.
  enum class Confirmed : std::uint8_t { kKept, kGivenUp };
  /// What the plan, the readers and the bulk writes keep.
  Result<KeptVersions> kept_now(const std::vector<std::shared_ptr<const manifest::Root>>& held,
                                Confirmed confirmed) BRAID_REQUIRES(mutex_);
  /// The floors and gaps that cover the other versions, as far as folds allow (G7).
  Result<std::vector<table::Floor>> floors_to_raise(Confirmed confirmed) BRAID_REQUIRES(mutex_);
  /// `corrupt` {file} unless the files that replace what these floors expire are intact (G7).
  /// If it yields, it drops the floors that it has not checked.
  Status check_folds(std::vector<table::Floor>& floors) BRAID_REQUIRES(mutex_);
  Status raise(std::vector<table::Floor> floors) BRAID_REQUIRES(mutex_);
  /// Both; how many tables it was.
  Result<std::uint64_t> raise_floors(Confirmed confirmed) BRAID_REQUIRES(mutex_);
  /// Raises floors and removes the files below them.
  Status give_history_up(Confirmed confirmed, CleanupReport& report) BRAID_REQUIRES(mutex_);
  /// Whoever opens the graph to read from here on knows the floors, and which branches are gone.
  Status show_what_went();
  /// Removes the files that nobody can reach.
  Status sweep(CleanupReport& report) BRAID_REQUIRES(mutex_);
  /// Of all tables, but for what somebody reads still.
  Result<std::uint64_t> erase_below_floors() BRAID_REQUIRES(mutex_);
  /// Erases what the state has of a table in these gaps (G8); returns how many entries.
  Result<std::uint64_t> erase_below(const Table& table, const std::vector<table::Gap>& gaps)
      BRAID_REQUIRES(mutex_);
  /// `keeps_newest`: but for the newest version of each key in each gap.
  Result<std::uint64_t> erase_versions(const std::string& prefix,
                                       const std::vector<table::Gap>& gaps, bool keeps_newest)
      BRAID_REQUIRES(mutex_);
  /// Erases what the state has of deleted branches beyond what others were forked from.
  Result<std::uint64_t> erase_deleted_branches() BRAID_REQUIRES(mutex_);
  /// Erases the versions of domain entries that no snapshot reads (G17). Lowers `up_to` to the
  /// oldest snapshot.
  Result<std::uint64_t> erase_domain_history(Position& up_to) BRAID_REQUIRES(mutex_);
  /// Asked about each entry, in order: its version prefix, its position and its value.
  using IsDoomed =
      std::function<bool(std::string_view versions, Position position, std::string_view value)>;
  Result<std::uint64_t> erase_if(const std::string& prefix, const IsDoomed& is_doomed)
      BRAID_REQUIRES(mutex_);

  bool yields() const BRAID_REQUIRES(mutex_) { return should_yield_ && should_yield_(); }
  /// After stop() the state may be gone.
  Status check_running() const BRAID_REQUIRES(mutex_);
  /// Returns the position of its record.
  Result<Position> checkpoint() BRAID_REQUIRES(mutex_);
  void plan_checkpoint_after(Position last);
  bool is_checkpoint_due() const;

  /// Holding the root itself would keep its files from a cleanup, even during the copy.
  manifest::Root copy_of_root() BRAID_EXCLUDES(mutex_);
  env::NextStep step() BRAID_EXCLUDES(mutex_);
  /// Returns whether some are waiting.
  bool run_early_flushes() BRAID_EXCLUDES(mutex_);
  /// Returns whether it flushed a table. A failure leaves the rows for a later flush.
  bool flush_early(BranchIncarnation branch) BRAID_REQUIRES(mutex_);
  /// Writes the topology files that the branch lacks.
  void restore_topologies(BranchIncarnation branch, std::uint64_t edges_max) BRAID_REQUIRES(mutex_);
  /// Meters what the state had when the graph was opened.
  void survey() BRAID_EXCLUDES(meter_mutex_);
  std::optional<Table> most_urgent() BRAID_EXCLUDES(meter_mutex_);
  /// So many metered bytes of each table are folded.
  void forget_metered(const std::map<Table, std::uint64_t>& folded) BRAID_EXCLUDES(meter_mutex_);

  Parts parts_;
  const MaintenanceOptions options_;
  /// Taken before `mutex_`. A packing writes its files under this one alone, so that flushes go on.
  env::Mutex archive_mutex_;
  env::Mutex mutex_;
  /// Of the cleanup that is running.
  const RetentionPlan* plan_ BRAID_GUARDED_BY(mutex_) = nullptr;
  ShouldYield should_yield_ BRAID_GUARDED_BY(mutex_);
  std::atomic<bool> stopped_{false};
  /// Ends a fold. It is `stopped_`, except in flush_before_close().
  std::atomic<bool> is_cancelled_{false};
  /// The branch whose topologies stop() has kept from being written after a flush.
  std::optional<BranchIncarnation> interrupted_ BRAID_GUARDED_BY(mutex_);
  /// The position of the state from which on a checkpoint is due.
  std::atomic<std::uint64_t> checkpoint_at_{UINT64_MAX};
  env::Mutex meter_mutex_;
  // The job's alone.
  bool surveyed_ = false;
  /// Tables whose fold failed, or gained nothing: they wait, and the others do not wait for them.
  std::map<Table, std::int64_t> not_before_ns_;
  /// About how many bytes of delta rows came since the last fold.
  std::map<Table, std::uint64_t> delta_bytes_ BRAID_GUARDED_BY(meter_mutex_);
  std::unique_ptr<FlushSchedule> schedule_ BRAID_GUARDED_BY(meter_mutex_);
  FailureCounts failures_;
  std::unique_ptr<env::Job> job_;
  /// Started by `job_` when the state has reached `pack_job_at_`.
  std::unique_ptr<env::Job> pack_job_;
  std::atomic<std::uint64_t> pack_job_at_{UINT64_MAX};
  bool has_pack_job_waited_ = false;
};

}  // namespace braid::maintenance
