// SPDX-License-Identifier: Apache-2.0
#include "txn/commit/record_time.h"

#include <algorithm>

#include "storage/state/registry.h"
#include "txn/commit/batch.h"
#include "txn/commit/receipt.h"

namespace braid::commit {
namespace {

/// A time this far after the present may be the present by another machine's clock.
constexpr std::int64_t kNearFutureMs = 60'000;
/// How many records before a search's result are checked, in case a slow clock wrote the result.
constexpr std::uint64_t kRecheckedRecords = 256;

Result<std::optional<std::int64_t>> decided_ms(const log::Record& record) {
  const std::string* const body = record.section(state::number_of(state::SectionTag::receipt));
  if (body == nullptr) return std::optional<std::int64_t>();
  BRAID_ASSIGN(const StoredReceipt receipt, decode_receipt(*body));
  if (receipt.key_valid_until_ms < kKeyValidMs) return std::optional<std::int64_t>();
  return std::optional(receipt.key_valid_until_ms - kKeyValidMs);
}

/// The last record whose own time is at most `time_ms`.
Result<Position> last_dated_by(const log::CommitLog& log, Position last, std::int64_t time_ms) {
  for (Position low{log.first().value - 1}; low < last;) {
    const Position middle{last.value - ((last.value - low.value) / 2)};
    BRAID_ASSIGN(const log::Record record, log::read_one(log, middle));
    if (record.time_ms <= time_ms) {
      low = middle;
    } else {
      last = Position{middle.value - 1};
    }
  }
  return last;
}

/// Searches the records that are dated after the present by their writers' clocks. Records whose
/// writer's clock is unknown or also after the present are skipped.
class FutureRecords {
 public:
  FutureRecords(const log::CommitLog& log, std::int64_t time_ms, std::int64_t now_ms)
      : log_(log), time_ms_(time_ms), now_ms_(now_ms) {}

  /// The last record in (`after`, `last`] that was written by the time; 0 if there is none.
  Result<Position> search(Position after, Position last) const {
    for (Position low = after; low < last;) {
      const Position middle{last.value - ((last.value - low.value) / 2)};
      BRAID_ASSIGN(const Position found, scan(middle, last, true));
      if (found == Position{}) {
        last = Position{middle.value - 1};
      } else {
        low = found;
      }
    }
    const Position from{last.value - std::min(last.value - after.value, kRecheckedRecords)};
    BRAID_ASSIGN(const Position found, scan(from.next(), last, false));
    return found != Position{} || from == after ? found : search(after, from);
  }

 private:
  /// Reads until a record was written after the time, and returns the last that was not.
  Result<Position> scan(Position first, Position last, bool stops_at_first) const {
    Position found;
    for (Position at = first; at <= last; at = at.next()) {
      BRAID_ASSIGN(const log::Record record, log::read_one(log_, at));
      BRAID_ASSIGN(const auto clock_ms, writer_clock_ms(record));
      if (!clock_ms || *clock_ms > now_ms_) continue;
      if (*clock_ms > time_ms_) break;
      found = at;
      if (stops_at_first) break;
    }
    return found;
  }

  const log::CommitLog& log_;
  std::int64_t time_ms_;
  std::int64_t now_ms_;
};

}  // namespace

Result<std::optional<std::int64_t>> writer_clock_ms(const log::Record& record) {
  BRAID_ASSIGN(const auto decided, decided_ms(record));
  if (decided && *decided < record.time_ms) return decided;
  // Earlier releases counted a key's life from the commit time. The time of the request is then the
  // only reading of the clock, but a bulk write may commit hours after it.
  if (record.section(state::number_of(state::SectionTag::pins)) != nullptr) return decided;
  const std::string* const body = record.section(state::number_of(state::SectionTag::batch));
  if (body == nullptr) return std::optional<std::int64_t>();
  BRAID_ASSIGN(const MutationBatch batch, decode_batch(*body));
  return std::optional(std::min(batch.created_at_ms, record.time_ms));
}

Result<std::int64_t> last_writer_clock_ms(const log::CommitLog& log) {
  const log::LogTail tail = log.tail();
  for (Position at = tail.last; at >= log.first(); --at.value) {
    BRAID_ASSIGN(const log::Record record, log::read_one(log, at));
    BRAID_ASSIGN(const auto clock_ms, writer_clock_ms(record));
    if (clock_ms) return *clock_ms;
  }
  return tail.time_ms;
}

Result<std::int64_t> written_ms(const log::Record& record, std::int64_t now_ms) {
  if (record.time_ms <= now_ms + log::kClockSkewMs) return record.time_ms;
  BRAID_ASSIGN(const auto clock_ms, writer_clock_ms(record));
  return clock_ms.value_or(record.time_ms);
}

Result<Position> position_at(const log::CommitLog& log, Position last, std::int64_t time_ms) {
  BRAID_ASSIGN(const Position dated, last_dated_by(log, last, time_ms));
  const GroupTime present = GroupTime::next(log);
  if (dated == last || !present.is_behind()) return dated;
  BRAID_ASSIGN(const Position past, last_dated_by(log, last, present.now_ms));
  // The caller gave a commit time that is in the future, or has a better clock than this machine.
  if (time_ms > present.now_ms + kNearFutureMs && dated > past) return dated;
  BRAID_ASSIGN(const Position found,
               FutureRecords(log, time_ms, std::max(time_ms, present.now_ms)).search(past, last));
  return std::max(found, dated);
}

GroupTime GroupTime::next(const log::CommitLog& log, std::int64_t earlier_commit_ms) {
  const std::int64_t last_ms = std::max(log.tail().time_ms, earlier_commit_ms);
  const std::int64_t now_ms = log::present_ms(log.wall_ms(), last_ms);
  return {now_ms, std::max(now_ms, last_ms)};
}

Result<std::optional<GroupTime>> RecordTimes::of(Position position) const {
  if (position >= current_.first) return std::optional(current_.time);
  if (position >= previous_.first) return std::optional(previous_.time);
  BRAID_ASSIGN(const log::Record record, log::read_one(log_, position));
  BRAID_ASSIGN(const auto now_ms, decided_ms(record));
  if (!now_ms) return std::optional<GroupTime>();
  return std::optional(GroupTime{*now_ms, record.time_ms});
}

Result<std::int64_t> RecordTimes::last_past_ms() const {
  BRAID_ASSIGN(const Position past, last_dated_by(log_, log_.tail().last, current().now_ms));
  if (past < log_.first()) return current().now_ms;
  BRAID_ASSIGN(const log::Record record, log::read_one(log_, past));
  return record.time_ms;
}

Result<bool> RecordTimes::has_elapsed(std::int64_t duration_ms) const {
  const std::int64_t start_ms = current().now_ms - duration_ms;
  const Position last = log_.tail().last;
  BRAID_ASSIGN(const Position past, last_dated_by(log_, last, current().now_ms));
  BRAID_ASSIGN(const Position started, position_at(log_, last, start_ms));
  return started >= std::max(past, log_.first());
}

}  // namespace braid::commit
