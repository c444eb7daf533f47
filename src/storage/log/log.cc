// SPDX-License-Identifier: Apache-2.0
#include "storage/log/log.h"

#include <algorithm>
#include <chrono>

#include <fmt/format.h>

#include "base/util/references.h"
#include "storage/log/record_codec.h"

namespace braid::log {
namespace {

Error over_limit(std::string_view resource, std::uint64_t limit, std::uint64_t actual) {
  return Error(ErrorCode::resource_limit, "the group is over a limit of the log")
      .with("resource", std::string(resource))
      .with("limit", limit)
      .with("actual", actual)
      .with("remedy", "divide the work among several commits");
}

// To the day, which is what such clocks are wrong by.
std::string day_of(std::int64_t time_ms) {
  const std::chrono::sys_time<std::chrono::milliseconds> time{std::chrono::milliseconds(time_ms)};
  const std::chrono::year_month_day day{std::chrono::floor<std::chrono::days>(time)};
  return fmt::format("{:04}-{:02}-{:02}", static_cast<int>(day.year()),
                     static_cast<unsigned>(day.month()), static_cast<unsigned>(day.day()));
}

}  // namespace

std::int64_t present_ms(std::int64_t wall_ms, std::int64_t last_ms) {
  return std::max(wall_ms, last_ms - wall_ms <= kClockSkewMs ? last_ms : 0);
}

Status check_clock(std::int64_t now_ms, const LogTail& tail) {
  if (tail.last == Position{}) return Unit{};  // it has no time yet
  const std::int64_t ahead_ms = now_ms - tail.time_ms;
  if (-kClockBehindMsMax <= ahead_ms && ahead_ms <= kClockAheadMsMax) return Unit{};
  const std::string now = day_of(now_ms);
  const std::string last = day_of(tail.time_ms);
  return Error(ErrorCode::unavailable,
               fmt::format("the clock says {}, and the graph was last written to on {}: nothing "
                           "was written, because one of them may be wrong",
                           now, last))
      .with("clock", now)
      .with("last", last)
      .with("remedy",
            "correct the clock; if it is right, repeat the command with <accept_clock>"_refs);
}

Error lost_records(Position known, const LogTail& tail) {
  return Error(ErrorCode::corrupt,
               fmt::format("the commit log has lost its end: record {} was durable, and the log "
                           "ends at {}",
                           known.value, tail.last.value))
      .with("position", known.value)
      .with("last", tail.last.value)
      .with("remedy",
            "restore log/ from a backup, or run \"<@repair>\" to salvage the remaining commits "
            "into a new graph; to continue in place without the lost commits, remove LOG_END, "
            "state/ and checkpoints/"_refs);
}

Status check_group(std::span<const RecordDraft> group, const GroupLimits& limits) {
  if (group.empty()) return Error(ErrorCode::bad_request, "a group needs at least one record");
  if (group.size() > limits.records_max) {
    return over_limit("group_records", limits.records_max, group.size());
  }
  std::uint64_t bytes = 0;
  for (const RecordDraft& draft : group) {
    if (draft.sections.size() > kRecordSectionsMax) {
      return over_limit("record_sections", kRecordSectionsMax, draft.sections.size());
    }
    bytes += encoded_size(draft);
  }
  if (bytes > limits.bytes_max) return over_limit("group_bytes", limits.bytes_max, bytes);
  return Unit{};
}

Result<Record> read_one(const CommitLog& log, Position position) {
  std::optional<Record> found;
  BRAID_TRY(log.read(position, position, [&](const Record& record) -> Status {
    found = record;
    return Unit{};
  }));
  if (!found) {
    return Error(ErrorCode::not_found, "the log does not reach this position")
        .with("position", position.value);
  }
  return *std::move(found);
}

}  // namespace braid::log
