// SPDX-License-Identifier: Apache-2.0
// The commit log: the authority. A change exists when, and only when, its record is durable here.
// File (file_log.h), memory (memory_log.h) and simulated (sim_log.h) logs stand behind this
// interface and pass one conformance suite (tests/log).
//
// Invariants
//   L3  append() answers kDone only after the whole group is durable.
//   L4  Positions are dense from 1; a position once acknowledged never changes its record.
//   L5  Nothing is returned by any read that a crash could take back.
//   L6  At most one group is in flight: group n+1 is written only after n is durable.
// Threads: one appender at a time (the sequencer); reads from any thread, also during append().
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <span>

#include "base/util/visit.h"
#include "storage/log/record.h"

namespace braid::log {

struct LogTail {
  /// The last durable record; 0 while there is none.
  Position last;
  /// Its hash, or the genesis hash.
  base::Digest hash{};
  Epoch epoch;
  /// The log's clock at the last append, milliseconds.
  std::int64_t time_ms = 0;
};

enum class AppendOutcome : std::uint8_t {
  kDone,     ///< durable
  kRefused,  ///< nothing was written; the log is usable (`no_space`, `resource_limit`)
  kLost,     ///< another appender owns the position (`fenced`)
  kUnknown,  ///< may or may not be there; only recover() can tell
};

struct AppendResult {
  AppendOutcome outcome = AppendOutcome::kDone;
  /// Why not; absent when done.
  std::optional<Error> error;
  /// When done: the chain hash and the time (log's clock) of the group.
  base::Digest last_hash{};
  std::int64_t time_ms = 0;
};

/// Bounds of one group; a graph's log has one setting for its life.
struct GroupLimits {
  /// Sum of encoded_size() over the group.
  std::size_t bytes_max = std::size_t{4} << 20;
  std::size_t records_max = 1024;
};

/// `bad_request` for an empty group, `resource_limit` for one over the limits.
Status check_group(std::span<const RecordDraft> group, const GroupLimits& limits);

/// Clocks that differ by no more than this are taken to agree.
inline constexpr std::int64_t kClockSkewMs = 1'000;
/// The time for leases and retention: the wall clock, which may go back. It stays at `last_ms`, a
/// time that was used before, while the wall clock is only slightly behind that.
std::int64_t present_ms(std::int64_t wall_ms, std::int64_t last_ms);

/// How far the wall clock may be from the time of the last write (decision 0014).
inline constexpr std::int64_t kClockBehindMsMax = std::int64_t{24} * 60 * 60 * 1000;
inline constexpr std::int64_t kClockAheadMsMax = 366 * kClockBehindMsMax;
/// `unavailable` {clock, last} if it is farther from the last group's time.
Status check_clock(std::int64_t now_ms, const LogTail& tail);

/// `corrupt` {position, last}: somebody who keeps durable records only has one at `known`, and the
/// log has lost it.
Error lost_records(Position known, const LogTail& tail);

/// Receives records in order; an error stops the read and is passed on.
using RecordVisitor = std::function<Status(const Record&)>;

class CommitLog {
 public:
  using Work = std::function<void()>;  ///< of who appends, meanwhile; never empty

  virtual ~CommitLog() = default;

  virtual GraphId graph() const = 0;
  /// What is durable now.
  virtual LogTail tail() const = 0;

  /// Appends the group at `first`, one frame: all of it or none. Blocks until durable. `time_ms` is
  /// stored as the group's time (take it from clock_ms(); an earlier time than the last group's is
  /// raised to that). An empty group or one over the limits is refused. kLost when `first` is not
  /// the position after the last. After kUnknown every append answers kUnknown until recover()
  /// succeeded. `work` is the caller's: done by this thread before kDone is answered, at best while
  /// the disk writes the group.
  virtual AppendResult append(Position first, std::span<const RecordDraft> group,
                              std::int64_t time_ms, const Work& work) = 0;
  AppendResult append(Position first, std::span<const RecordDraft> group, std::int64_t time_ms) {
    return append(first, group, time_ms, [] {});
  }

  /// After kUnknown: finds out what survived, makes it durable and makes the log usable again.
  /// Harmless at any other time. On failure the log stays unusable and reads go on.
  virtual Result<LogTail> recover() = 0;

  /// Tells that the caller shows everything up to `last`, as an append() right behind it does, too.
  /// Followers see a group only when something stands behind it, and nothing will before this: they
  /// never see more than the caller's own process (C15). Cheap; from any thread, in any order.
  virtual void show([[maybe_unused]] Position last) {}

  /// Visits the durable records from `first` to `last`, inclusive; stops early at the durable end.
  /// `corrupt` {file, offset} for damage, `history_reclaimed` below the truncation point.
  virtual Status read(Position first, Position last, const RecordVisitor& visit) const = 0;
  /// As read(), for a visitor that may stop. Returns whether it did.
  Result<bool> read_until(Position from, Position last,
                          const std::function<Result<base::Visit>(const Record&)>& visit) const {
    return base::scan_until([&](const auto& each) { return read(from, last, each); }, visit);
  }

  /// The next commit time: max(time of the last group, wall clock). It never decreases, so it
  /// stands still after a write under a fast clock. Use now_ms() to measure a duration.
  virtual std::int64_t clock_ms() const = 0;
  /// The wall clock of the machine, or of the back end if that has one.
  virtual std::int64_t wall_ms() const { return clock_ms(); }
  std::int64_t now_ms() const { return present_ms(wall_ms(), tail().time_ms); }

  /// Returns the last position, after making sure that truncate_below() can later remove exactly
  /// the records up to it. Errors: those of truncate_below(), and `no_space`.
  virtual Result<Position> start_segment() { return tail().last; }
  /// Lets go of whole segments below `keep_from`. Positions stay taken. `unavailable` while the
  /// last group is not shown: it waits a moment for that.
  virtual Status truncate_below(Position keep_from) = 0;
  /// The first position that can still be read. For a follower, a crash of the writer may take back
  /// the truncation that it saw last.
  virtual Position first() const = 0;

  /// Lets followers see all that is shown, without waiting for the log to be idle. On failure the
  /// log may have to be recovered, as after kUnknown.
  virtual Status seal() = 0;

  /// For followers (read-only handles): looks for what the writer has made durable since.
  virtual Result<LogTail> refresh() = 0;
  /// Of a follower: where the whole group ends that it found behind its tail when it last looked,
  /// and does not show for lack of a proof (L5).
  virtual std::optional<Position> withheld() { return std::nullopt; }

  /// Tells a follower of somebody who keeps durable records only, and whose last one is this: it
  /// may be of the last group, which proves nothing by itself (L11). If it is of another log, it
  /// changes nothing.
  virtual void confirm([[maybe_unused]] Position last, [[maybe_unused]] const base::Digest& hash) {}

  /// Re-reads everything: frames, digests, chain, order. The first damage found, or nothing.
  virtual Status verify() const = 0;

  /// Ends the session: a clean-stop marker, so that the next open trusts the tail. Appends are
  /// refused afterwards (`unavailable`).
  virtual Status close() = 0;
};

/// One record; `not_found` beyond the durable end.
Result<Record> read_one(const CommitLog& log, Position position);

}  // namespace braid::log
