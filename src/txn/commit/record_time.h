// SPDX-License-Identifier: Apache-2.0
// When records were written. A record's own time never decreases, so after a write under a fast
// clock it lies in the future. The wall clock at each commit is known from its receipt, whose key
// is valid for a fixed period from then (decision 0014).
// Threads: any.
#pragma once

#include <cstdint>
#include <optional>

#include "storage/log/log.h"

namespace braid::commit {

/// The wall clock of the record's writer, if the record tells it.
Result<std::optional<std::int64_t>> writer_clock_ms(const log::Record& record);
/// The writer's clock at the latest record that tells it, or else the log's time.
Result<std::int64_t> last_writer_clock_ms(const log::CommitLog& log);
/// The record's own time, or its writer's clock if that time is after `now_ms`.
Result<std::int64_t> written_ms(const log::Record& record, std::int64_t now_ms);

/// The last record up to `last` that was written at or before `time_ms`; 0 if there is none. A
/// record from a fast clock counts as written together with the next one from a correct clock.
Result<Position> position_at(const log::CommitLog& log, Position last, std::int64_t time_ms);

/// The two times of a commit group.
struct GroupTime {
  /// What leases, delays and deadlines were measured from.
  std::int64_t now_ms = 0;
  /// The commit time. It is not earlier than `now_ms` of this or any earlier group.
  std::int64_t commit_ms = 0;

  /// Of a group that would be appended now.
  static GroupTime next(const log::CommitLog& log, std::int64_t earlier_commit_ms = 0);
  /// Whether stored times may come from a clock that was ahead of this one.
  bool is_behind() const { return now_ms < commit_ms; }
};

/// Gives a domain the times of earlier commits. All functions but current() read the log.
class RecordTimes {
 public:
  /// A group that is not in the log yet.
  struct Pending {
    Position first{UINT64_MAX};
    GroupTime time;
  };
  /// For a reader.
  explicit RecordTimes(const log::CommitLog& log)
      : log_(log), current_{.time = GroupTime::next(log)}, previous_(current_) {}
  RecordTimes(const log::CommitLog& log, const Pending& current, const Pending& previous)
      : log_(log), current_(current), previous_(previous) {}

  const GroupTime& current() const { return current_.time; }
  /// nullopt for a record without a receipt.
  Result<std::optional<GroupTime>> of(Position position) const;
  /// The latest commit time that is not in the future, or the present if there is none. A write
  /// that is dated in the future was probably made soon after it.
  Result<std::int64_t> last_past_ms() const;
  /// Whether the log suggests that this long has passed since the writes under a fast clock.
  Result<bool> has_elapsed(std::int64_t duration_ms) const;

 private:
  const log::CommitLog& log_;
  Pending current_;
  Pending previous_;
};

}  // namespace braid::commit
