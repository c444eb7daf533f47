// SPDX-License-Identifier: Apache-2.0
#include "storage/log/log_writer.h"

#include <algorithm>
#include <bit>

#include "base/util/assert.h"
#include "base/util/coding.h"
#include "base/util/error_reason.h"
#include "base/util/references.h"
#include "storage/log/append_result.h"
#include "storage/log/lost_name.h"

namespace braid::log {
namespace {

/// Room kept behind each group for a seal, a clean stop and a `continued` frame.
constexpr std::uint64_t kMarkersRoomBytes = 3 * kBlockBytes;

/// How long a log that failed waits for its owner to have it recovered; then twice as long after
/// each failure to, since each looks at all segments.
constexpr std::int64_t kMendDelayMs = 1'000;
constexpr std::int64_t kMendDelayMsMax = 60'000;

/// How many times as long as its next segment a log is, about. Every byte of a segment is written
/// twice, and the first time, as a zero, groups have to wait for it at the disk: where segments
/// double with the log, there are two zeros for each byte.
constexpr std::uint64_t kLogPerSegment = 4;

}  // namespace

Status validate(const LogOptions& options) {
  const bool whole_blocks =
      options.segment_bytes_min % kBlockBytes == 0 && options.segment_bytes_max % kBlockBytes == 0;
  if (!whole_blocks || options.segment_bytes_min < 8 * kBlockBytes ||
      options.segment_bytes_max < options.segment_bytes_min) {
    return Error(ErrorCode::bad_request,
                 "segment sizes are multiples of 4 KiB, at least 32 KiB, minimum before maximum");
  }
  if (options.group.records_max == 0 || options.group.bytes_max > UINT32_MAX / 2 ||
      options.seal_idle_ms < 0) {
    return Error(ErrorCode::bad_request, "a limit of the log is out of bounds");
  }
  return Unit{};
}

LogWriter::LogWriter(env::Env& env, std::string directory, GraphId graph, const LogOptions& options,
                     LogReader& reader)
    : env_(env),
      directory_(std::move(directory)),
      graph_(graph),
      options_(options),
      reader_(reader),
      maker_(env.files, directory_) {
  // Only recovery could tell how far an interrupted step has changed the files.
  maker_job_ = env_.workers.start("log-spare", [this]() noexcept {
    return maker_.step() ? env::NextStep::now() : env::NextStep::when_woken();
  });
  seal_job_ = env_.workers.start("log-seal", [this]() noexcept { return seal_step(); });
}

LogWriter::~LogWriter() {
  seal_job_->stop();
  maker_job_->stop();
}

LogTail LogWriter::tail() const {
  LogTail tail = at_.tail();
  tail.epoch = epoch_;
  return tail;
}

LogStats LogWriter::stats() const {
  const env::Lock lock(mutex_);
  LogStats stats = stats_;
  stats.files_made = maker_.made_count();
  return stats;
}

Status LogWriter::poison(Error cause) {
  poisoned_ = cause;  // L13
  mend_delay_ms_ = 0;
  if (options_.seal_idle_ms > 0) seal_job_->wake();
  return cause;
}

Status LogWriter::check_usable() const {
  if (is_closed_) return closed_error();
  if (poisoned_.has_value()) return outcome_unknown_error(*poisoned_);
  return Unit{};
}

Status LogWriter::check_surroundings(std::int64_t time_ms) const {
  BRAID_TRY(env_.files.check_place());
  if (options_.accept_clock) return Unit{};
  // A clock that is behind dates no group. write::ClockGuard checks that direction.
  return check_clock(std::max(time_ms, at_.time_ms), tail());
}

FrameHeader LogWriter::next_header(FrameKind kind) const {
  FrameHeader header;
  header.kind = kind;
  header.epoch = epoch_;
  header.offset = at_.offset;
  header.first = at_.next;
  header.time_ms = at_.time_ms;
  header.hash_before = header.hash_after = at_.hash;
  return header;
}

Status LogWriter::write_and_sync(env::File& file, const std::string& path, std::uint64_t offset,
                                 std::string_view bytes, const CommitLog::Work& work) {
  BRAID_TRY(file.write_at(offset, bytes));
  if (work != nullptr) {
    file.start_writeback(offset, bytes.size());  // or nothing would happen before the sync
    work();
  }
  // While the disk works. Who takes the name after this is found out by the next frame.
  BRAID_TRY(check_name(env_.files, path, file));  // L19
  stats_.bytes_written += bytes.size();
  stats_.syncs += 1;
  return file.sync();
}

Status LogWriter::write_frame(const EncodedFrame& frame, const CommitLog::Work& work) {
  BRAID_ASSERT(!poisoned_.has_value());             // L13
  BRAID_ASSERT(frame.header.offset == at_.offset);  // L6
  const std::string& path = table_.segments.back()->path;
  Status durable = write_and_sync(*file_, path, frame.header.offset, frame.bytes, work);
  if (!durable) return poison(std::move(durable).error());
  advance(at_, frame.header);
  return Unit{};
}

Status LogWriter::write_marker(FrameKind kind, std::string_view payload) {
  stats_.markers += 1;
  const SegmentKey& key = table_.segments.back()->header.key;
  return write_frame(encode_frame(key, next_header(kind), payload));
}

Status LogWriter::open_session() {
  if (is_session_open_) return Unit{};
  BRAID_TRY(write_marker(FrameKind::kOpened));
  is_session_open_ = true;
  return Unit{};
}

void LogWriter::show(Position last) {
  std::uint64_t before = shown_;
  while (before < last.value && !shown_.compare_exchange_weak(before, last.value)) {
  }
  if (waits_for_show_ && waits_for_show_.exchange(false)) seal_job_->wake();
}

bool LogWriter::is_last_shown() const { return shown_ + 1 >= at_.next.value; }

AppendResult LogWriter::leave_unknown() {
  if (!doubt_.has_value()) doubt_ = *poisoned_;
  return unknown(outcome_unknown_error(*doubt_));
}

AppendResult LogWriter::append(Position first, std::span<const RecordDraft> group,
                               std::int64_t time_ms, const CommitLog::Work& work) {
  const env::Lock lock(mutex_);
  if (is_closed_) return refused(closed_error());
  if (poisoned_.has_value() || doubt_.has_value()) return leave_unknown();
  if (Status fits = check_group(group, options_.group); !fits) {
    return refused(std::move(fits).error());
  }
  if (first != at_.next) return lost(at_.next, first);
  if (Status sound = check_surroundings(time_ms); !sound) return refused(std::move(sound).error());
  show({first.value - 1});
  if (!open_session()) return leave_unknown();
  std::uint64_t payload_bytes = 0;
  bool makes_room = false;
  for (const RecordDraft& draft : group) {
    payload_bytes += encoded_size(draft);
    makes_room = makes_room || draft.makes_room;
  }
  const Room room = makes_room ? Room::kReserve : Room::kFree;
  Status has_room = keep_reserve(frame_bytes_of(payload_bytes), room);
  if (has_room) has_room = make_room(frame_bytes_of(payload_bytes), room);
  if (!has_room) {
    if (poisoned_.has_value()) return leave_unknown();
    return refused(std::move(has_room).error());
  }
  FrameHeader header = next_header(FrameKind::kRecords);
  header.time_ms = std::max(header.time_ms, time_ms);
  const SegmentKey& key = table_.segments.back()->header.key;
  if (!write_frame(encode_group(key, header, group), work)) return leave_unknown();
  stats_.groups += 1;
  ++appends_count_;
  stats_.records += group.size();
  reader_.publish_tail(tail());  // L3, L5
  look_ahead();
  return done(tail());
}

void LogWriter::look_ahead() {
  if (options_.seal_idle_ms > 0 && !is_seal_due_) {
    is_seal_due_ = true;
    seal_job_->wake();
  }
  const SparePace pace{.from = spare_from_,
                       .segment_bytes = table_.segments.back()->header.segment_bytes,
                       .spare_bytes = next_segment_bytes()};
  const std::uint64_t due_bytes = pace.due_bytes(at_.offset);
  if (due_bytes <= spare_due_bytes_) return;
  spare_due_bytes_ = due_bytes;
  // There is no reserve for a while after a disk was full.
  const bool wants_reserve = maker_.want_reserve(options_.segment_bytes_min);
  if (maker_.want_spare(pace.spare_bytes, due_bytes) || wants_reserve) maker_job_->wake();
}

Status LogWriter::seal() {
  const env::Lock lock(mutex_);
  BRAID_TRY(check_usable());
  return is_last_shown() ? prove_last() : Status(Unit{});  // it proves what is before it
}

Status LogWriter::prove_last() {
  BRAID_ASSERT(is_last_shown());  // L16
  BRAID_TRY(open_session());
  return at_.last_kind == FrameKind::kRecords ? write_marker(FrameKind::kSeal) : Status(Unit{});
}

env::NextStep LogWriter::seal_step() {
  // Not under the mutex: appends would have to wake this job, and wait for it where others keep it
  // from a processor. Two looks at the same group are needed, so half the time between them.
  const std::uint64_t appends = appends_count_;
  if (std::exchange(appends_seen_, appends) != appends) {
    return env::NextStep::after_ms(std::max<std::int64_t>(1, options_.seal_idle_ms / 2));
  }
  const env::Lock lock(mutex_);
  if (is_closed_) return env::NextStep::when_woken();
  const bool is_failure_new = poisoned_.has_value() && mend_delay_ms_ == 0;
  if (is_failure_new || !mend(Room::kFree)) {
    mend_delay_ms_ = std::clamp(2 * mend_delay_ms_, kMendDelayMs, kMendDelayMsMax);
    return env::NextStep::after_ms(mend_delay_ms_);
  }
  const bool is_proven = is_session_open_ && at_.last_kind != FrameKind::kRecords;
  if (appends_count_ != appends) return env::NextStep::now();  // one was under way
  if (!is_proven) {
    waits_for_show_ = true;
    if (!is_last_shown()) return env::NextStep::when_woken();  // L16
    waits_for_show_ = false;
    if (!prove_last()) return env::NextStep::after_ms(kMendDelayMs);
  }
  is_seal_due_ = false;
  return env::NextStep::when_woken();
}

std::uint64_t LogWriter::next_segment_bytes() const {
  return std::clamp(std::bit_ceil(bytes_total_ / kLogPerSegment), options_.segment_bytes_min,
                    options_.segment_bytes_max);
}

Status LogWriter::keep_reserve(std::uint64_t frame_bytes, Room room) {
  const std::uint64_t needed_bytes = 2 * kBlockBytes + frame_bytes + kMarkersRoomBytes;
  if (needed_bytes > options_.segment_bytes_min) {
    return maker_.make_reserve_now(std::bit_ceil(needed_bytes));
  }
  return room == Room::kReserve ? Status(Unit{})
                                : maker_.make_reserve_now(options_.segment_bytes_min);
}

Status LogWriter::make_room(std::uint64_t bytes, Room room) {
  const std::uint64_t needed_bytes = bytes + kMarkersRoomBytes;
  const std::uint64_t segment_bytes = table_.segments.back()->header.segment_bytes;
  if (at_.offset + needed_bytes <= segment_bytes) return Unit{};
  return switch_segment(kBlockBytes + needed_bytes, room);
}

Result<FreshFile> LogWriter::take_file(std::uint64_t bytes_min, Room room) {
  auto fresh = maker_.take(bytes_min, std::max(bytes_min, next_segment_bytes()));
  const bool is_full = !fresh && fresh.error().code() == ErrorCode::no_space;
  if (!is_full || room == Room::kFree) return fresh;
  return maker_.take_for_recovery(bytes_min, bytes_min);
}

Status LogWriter::switch_segment(std::uint64_t bytes_min, Room room) {
  BRAID_TRY(reader_.hold_open(at_.next));  // L18
  BRAID_ASSIGN(FreshFile fresh, take_file(bytes_min, room));
  const SegmentHeader header = new_header(at_, fresh, 0);
  bool was_named = false;
  Status installed = install(fresh, header, {}, was_named);
  if (!installed) return was_named ? poison(std::move(installed).error()) : installed;
  if (options_.failpoints != nullptr) {
    Status hit = options_.failpoints->hit(env::Failpoint::log_after_segment_created);
    if (!hit) return poison(std::move(hit).error());
  }
  if (header.first == table_.segments.back()->header.first) {
    // The old one held no record, and its name is the new one's now.
    bytes_total_ -= table_.segments.back()->header.segment_bytes;
    table_.segments.pop_back();
  } else {
    // Frees what the last group did not need; also without, the frame ends the segment.
    static_cast<void>(file_->truncate(at_.offset + kBlockBytes).ok());
    BRAID_TRY(write_marker(FrameKind::kContinued));  // L14
    if (Status ended = forget_ended(); !ended) return poison(std::move(ended).error());
    bytes_total_ -= table_.segments.back()->header.segment_bytes - at_.offset;
  }
  const LogTail unchanged = tail();
  begin_segment(std::make_shared<const SegmentFile>(
                    SegmentFile{env::join(directory_, segment_name(header.first)), header}),
                std::move(fresh.file));
  reader_.publish(table_, unchanged);
  return Unit{};
}

Status LogWriter::wait_until_shown() {
  constexpr int kWaitsMax = 2'000;
  constexpr std::int64_t kWaitNs = 100'000;
  BRAID_TRY(check_usable());
  for (int waits = 0; waits < kWaitsMax && !doubt_ && !is_last_shown(); ++waits) {
    env::Mutex own;
    const env::Lock lock(own);
    env::CondVar().wait_for(own, kWaitNs);
  }
  if (!is_last_shown()) {
    return Error(ErrorCode::unavailable,
                 "the log's last group is not shown yet; try again");  // L16
  }
  return open_session();
}

Result<Position> LogWriter::start_segment() {
  const env::Lock lock(mutex_);
  BRAID_TRY(wait_until_shown());
  if (table_.segments.back()->header.first != at_.next) {
    // The log is about to be short again, and its segments follow its size.
    maker_.drop_spare_above(options_.segment_bytes_min);
    const std::uint64_t earlier_bytes = std::exchange(bytes_total_, 0);
    const Status switched = switch_segment(options_.segment_bytes_min, Room::kFree);
    bytes_total_ += earlier_bytes;
    BRAID_TRY(switched);
  }
  return tail().last;
}

Status LogWriter::truncate_below(Position keep_from) {
  BRAID_ASSIGN(const auto names, mark_truncated(keep_from));
  return remove_leftovers(names);
}

Result<std::vector<std::string>> LogWriter::mark_truncated(Position keep_from) {
  const env::Lock lock(mutex_);
  BRAID_TRY(wait_until_shown());
  auto& segments = table_.segments;
  std::vector<std::string> names;
  for (std::size_t i = 0; i + 1 < segments.size(); ++i) {
    if (segments[i + 1]->header.first > keep_from) break;
    names.push_back(segment_name(segments[i]->header.first));
  }
  if (names.empty()) return names;
  const Position first = segments[names.size()]->header.first;
  BRAID_TRY(make_room(kBlockBytes, Room::kReserve));
  base::ByteWriter payload;
  payload.u64(first.value);
  BRAID_TRY(write_marker(FrameKind::kTruncated, payload.view()));
  table_.first = at_.log_first = first;
  segments.erase(segments.begin(), segments.begin() + static_cast<std::ptrdiff_t>(names.size()));
  bytes_total_ = 0;
  for (const auto& segment : segments) bytes_total_ += segment->header.segment_bytes;
  reader_.publish(table_, tail());
  return names;
}

Status LogWriter::close() {
  Status closed = mark_clean_stop();
  if (!closed) closed = restore_and_stop(closed.error());
  // Also if that failed: whoever closes lets go of the directory next, and another may own it.
  seal_job_->stop();
  maker_job_->stop();
  return closed;
}

Status LogWriter::restore_and_stop(const Error& failure) {
  {
    const env::Lock lock(mutex_);
    const Result<bool> has_restored = restore_segments();
    // A disk that answers nothing has lost no name.
    if (has_restored ? !*has_restored : !is_restore_owed_) return failure;
    if (!has_restored) {
      return failure.with("not_restored", to_string(has_restored.error()))
          .with("acknowledged", reader_.tail().last.value)
          .with("remedy", "run \"<@verify>\": the end of the log may be lost with its file"_refs)
          .because(ErrorReason::kLogNotRestored);
    }
  }
  return mark_clean_stop();
}

Status LogWriter::mark_clean_stop() {
  const env::Lock lock(mutex_);
  if (is_closed_) return Unit{};
  // A marker failed, and the job has not come to it: nobody has to be asked.
  if (!doubt_.has_value()) static_cast<void>(mend(Room::kReserve).ok());
  BRAID_TRY(check_usable());
  BRAID_TRY(open_session());
  BRAID_TRY(write_marker(FrameKind::kCleanStop));
  is_closed_ = true;
  return Unit{};
}

}  // namespace braid::log
