// SPDX-License-Identifier: Apache-2.0
// How a session of the file log begins: on nothing, after a clean stop, after an unclean one, and
// anew after a failed write. The crash table is in docs/formats/log.md.
#include <algorithm>
#include <bit>
#include <span>

#include "base/util/assert.h"
#include "base/util/coding.h"
#include "storage/log/append_result.h"
#include "storage/log/log_writer.h"
#include "storage/log/lost_name.h"

namespace braid::log {
namespace {

/// An `opened` frame, and behind it a seal, a clean stop and a `continued` frame.
constexpr std::uint64_t kSessionRoomBytes = 4 * kBlockBytes;

/// L17: a session writes into the last segment, and into the one before if that was not ended.
Status refuse_shared_segments(env::FileSystem& files, const Survey& survey) {
  const std::size_t written_count = survey.continued_place.has_value() ? 2 : 1;
  for (const auto& segment : std::span(survey.table.segments).last(written_count)) {
    BRAID_TRY(env::refuse_link(files, segment->path));
    BRAID_ASSIGN(const env::FileInfo info, files.stat(segment->path));
    if (info.links_count <= 1) continue;
    return Error(ErrorCode::read_only,
                 "the end of the log has a second name (a hard link): writing here would damage "
                 "the graph that shares it")
        .with("file", segment->path)
        .with("links", info.links_count)
        .with("remedy",
              "remove the copy that was made of hard links, or give this graph files of its own: "
              "`cp -a g new && mv g old && mv new g`");
  }
  return Unit{};
}

}  // namespace

SegmentHeader LogWriter::new_header(const WalkState& at, const FreshFile& fresh,
                                    std::uint32_t initial_frames) const {
  SegmentHeader header;
  header.key = make_segment_key(graph_, env_.random);
  header.first = at.next;
  header.epoch = epoch_;
  header.segment_bytes = fresh.size_bytes;
  header.log_first = at.log_first;
  header.initial_frames = initial_frames;
  header.time_ms = at.time_ms;
  header.hash_before = at.hash;
  return header;
}

Status LogWriter::install(FreshFile& fresh, const SegmentHeader& header, std::string_view frames,
                          bool& was_named) {
  was_named = false;
  const std::string bytes = encode_segment_header(header) + std::string(frames);
  Status durable = write_and_sync(*fresh.file, fresh.path, 0, bytes);
  // Again, since the sync was long: the rename takes whatever has the name.
  if (durable) durable = check_name(env_.files, fresh.path, *fresh.file);
  if (!durable) {
    maker_.discard(std::move(fresh));
    return durable;
  }
  was_named = true;  // or half so: only a survey can tell from here on
  const std::string path = env::join(directory_, segment_name(header.first));
  unended_.erase(path);
  BRAID_TRY(maker_.install(fresh, path));  // L9
  unended_[path] = {fresh.file, header.segment_bytes};
  stats_.segments_started += 1;
  BRAID_TRY(check_name(env_.files, path, *fresh.file));  // L19: before another one is ended for it
  return env_.files.sync_directory(directory_);          // L14
}

void LogWriter::begin_segment(std::shared_ptr<const SegmentFile> segment,
                              std::shared_ptr<env::File> file) {
  at_ = start_of(segment->header);
  bytes_total_ += segment->header.segment_bytes;
  table_.segments.push_back(std::move(segment));
  file_ = std::move(file);
  spare_from_ = at_.offset;
  spare_due_bytes_ = 0;
  if (maker_.want_reserve(options_.segment_bytes_min)) maker_job_->wake();
}

Status LogWriter::create(const std::vector<std::string>& names) {
  const env::Lock lock(mutex_);
  BRAID_TRY(maker_.adopt(names));
  BRAID_TRY(maker_.make_reserve_now(options_.segment_bytes_min));
  BRAID_ASSIGN(FreshFile fresh,
               maker_.take(options_.segment_bytes_min, options_.segment_bytes_min));
  epoch_ = {1};
  at_ = {};
  at_.next = {1};
  at_.log_first = {1};
  at_.hash = genesis_hash(graph_);
  const SegmentHeader header = new_header(at_, fresh, 1);
  const EncodedFrame opened = encode_frame(header.key, next_header(FrameKind::kOpened), {});
  bool was_named = false;
  BRAID_TRY(install(fresh, header, opened.bytes, was_named));
  table_.first = {1};
  begin_segment(std::make_shared<const SegmentFile>(
                    SegmentFile{env::join(directory_, segment_name(header.first)), header}),
                std::move(fresh.file));
  advance(at_, opened.header);
  reader_.publish(table_, tail());
  return Unit{};
}

Status LogWriter::start(const Survey& survey) {
  const env::Lock lock(mutex_);
  BRAID_TRY(refuse_shared_segments(env_.files, survey));
  BRAID_TRY(maker_.adopt(survey.other_names));
  BRAID_TRY(survey.is_clean ? resume_clean(survey) : rebuild_tail(survey, Room::kReserve));
  shown_ = at_.next.value - 1;  // there is nobody yet who could see less
  BRAID_TRY(open_session());
  reader_.publish(table_, tail());
  BRAID_TRY(remove_leftovers(survey.leftover_names));
  if (maker_.want_reserve(options_.segment_bytes_min)) maker_job_->wake();
  return Unit{};
}

Status LogWriter::resume_clean(const Survey& survey) {
  BRAID_ASSIGN(file_, env_.files.open(survey.last().path, env::OpenMode::kReadWrite));
  unended_[survey.last().path] = {file_, survey.last().header.segment_bytes};
  epoch_ = survey.epoch().next();
  table_ = survey.table;
  bytes_total_ = survey.bytes_total;
  // Over the clean stop: it may be in the cache only, and must not be left behind other frames.
  at_ = survey.before_last;
  at_.log_first = survey.end.log_first;
  spare_from_ = at_.offset;
  BRAID_TRY(make_room(kBlockBytes, Room::kReserve));
  return write_marker(FrameKind::kOpened);
}

Status LogWriter::rebuild_tail(const Survey& survey, Room room) {
  const WalkState& place = survey.before_last;
  const SegmentFile& old = survey.last();
  const std::uint64_t copy_bytes =
      survey.unproven.has_value() ? survey.unproven->header.frame_bytes() : 0;
  const std::uint64_t needed_bytes = kBlockBytes + copy_bytes + kSessionRoomBytes;
  const std::uint64_t wanted_bytes = std::max(needed_bytes, options_.segment_bytes_min);
  BRAID_TRY(reader_.hold_open(place.next));  // L18
  BRAID_ASSIGN(FreshFile fresh, room == Room::kReserve
                                    ? maker_.take_for_recovery(needed_bytes, wanted_bytes)
                                    : maker_.take(needed_bytes, wanted_bytes));
  epoch_ = survey.epoch().next();
  WalkState at = place;
  at.log_first = survey.end.log_first;
  const SegmentHeader header = new_header(at, fresh, survey.unproven.has_value() ? 1 : 0);
  std::optional<EncodedFrame> copy;
  if (survey.unproven.has_value()) {
    FrameHeader again = survey.unproven->header;
    again.epoch = epoch_;
    again.offset = kBlockBytes;
    copy = encode_frame(header.key, again, survey.unproven->payload);
  }
  bool was_named = false;
  BRAID_TRY(install(fresh, header, copy.has_value() ? copy->bytes : std::string(), was_named));

  const bool replaces_old = header.first == old.header.first;
  table_ = survey.table;
  bytes_total_ = survey.bytes_total;
  if (replaces_old) {
    table_.segments.pop_back();
    bytes_total_ -= old.header.segment_bytes;
  } else {
    bytes_total_ -= old.header.segment_bytes - place.offset - kBlockBytes;
  }
  begin_segment(std::make_shared<const SegmentFile>(
                    SegmentFile{env::join(directory_, segment_name(header.first)), header}),
                std::move(fresh.file));
  if (copy.has_value()) advance(at_, copy->header);
  // Readers leave the old place of the group before its block is written again. What they may read
  // stays what it was until all of this is done.
  if (reader_.tail().last.value > 0) reader_.publish(table_, reader_.tail());
  if (survey.continued_place.has_value()) {
    const SegmentFile& before = *survey.table.segments[survey.table.segments.size() - 2];
    BRAID_TRY(
        end_segment(before, *survey.continued_place, old.header.first, old.header.hash_before));
  }
  if (!replaces_old) BRAID_TRY(end_segment(old, place, header.first, header.hash_before));
  BRAID_TRY(forget_ended());
  poisoned_.reset();
  is_session_open_ = false;
  return Unit{};
}

Status LogWriter::end_segment(const SegmentFile& segment, const WalkState& place, Position next,
                              const base::Digest& hash) {
  FrameHeader header;
  header.kind = FrameKind::kContinued;
  header.epoch = epoch_;
  header.offset = place.offset;
  header.first = next;
  header.time_ms = place.time_ms;
  header.hash_before = header.hash_after = hash;
  // Not by its name, if that can be helped: it may be another file's by now.
  const auto watched = unended_.find(segment.path);
  std::shared_ptr<env::File> file = watched == unended_.end() ? nullptr : watched->second.file;
  if (file == nullptr) {
    BRAID_ASSIGN(file, env_.files.open(segment.path, env::OpenMode::kReadWrite));
  }
  stats_.markers += 1;
  // Frees the superseded rest; also without, the frame ends the segment.
  static_cast<void>(file->truncate(place.offset + kBlockBytes).ok());
  return write_and_sync(*file, segment.path, place.offset,
                        encode_frame(segment.header.key, header, {}).bytes);
}

Status LogWriter::remove_leftovers(const std::vector<std::string>& names) {
  for (const std::string& name : names) {
    Status removed = env_.files.remove(env::join(directory_, name));
    if (!removed && removed.error().code() != ErrorCode::not_found) return removed;
  }
  return names.empty() ? Status(Unit{}) : env_.files.sync_directory(directory_);
}

Result<LogTail> LogWriter::recover() {
  const env::Lock lock(mutex_);
  if (is_closed_) return closed_error();
  const bool was_poisoned = poisoned_.has_value();
  BRAID_TRY(mend(Room::kReserve));
  doubt_.reset();
  // It sleeps for the time that the owner had for this.
  if (was_poisoned && options_.seal_idle_ms > 0) seal_job_->wake();
  return tail();
}

Result<bool> LogWriter::restore_segments() {  // L19
  for (auto& [path, segment] : unended_) {
    BRAID_ASSIGN(const bool has_name, env::leads_to(env_.files, path, *segment.file));
    if (has_name) continue;
    is_restore_owed_ = true;
    BRAID_TRY(env_.files.check_place());  // where a directory cannot be held, it may be another's
    // If it gets no further, the copy stays: when this process ends, it is the only one.
    BRAID_ASSIGN(FreshFile copy, maker_.copy(*segment.file, path));
    BRAID_TRY(take_name_back(env_, path, segment.segment_bytes,
                             [&, &name = path] { return maker_.install(copy, name); }));
    segment.file = std::move(copy.file);
  }
  if (!is_restore_owed_) return false;
  BRAID_TRY(env_.files.sync_directory(directory_));
  is_restore_owed_ = false;
  return true;
}

Status LogWriter::check_names() const {
  for (const auto& [path, segment] : unended_) {
    BRAID_TRY(check_name(env_.files, path, *segment.file));
  }
  return Unit{};
}

Status LogWriter::forget_ended() {
  while (unended_.size() > 1) {  // names ascend as positions do
    BRAID_TRY(check_name(env_.files, unended_.begin()->first, *unended_.begin()->second.file));
    unended_.erase(unended_.begin());
  }
  return Unit{};
}

Status LogWriter::mend(Room room) {
  if (!poisoned_.has_value()) return Unit{};
  BRAID_TRY(restore_segments());
  const LogTail acknowledged = reader_.tail();
  const Error cause = *poisoned_;
  BRAID_ASSIGN(const Survey survey, survey_log(env_.files, directory_, graph_));
  BRAID_TRY(check_names());  // or it has read what somebody else put there
  const LogTail found = survey.unproven.has_value() ? survey.end.tail() : survey.proven_tail();
  const bool is_same = found.last > acknowledged.last || found.hash == acknowledged.hash;
  if (found.last < acknowledged.last || !is_same) {  // L4
    return corrupt_at(survey.last().path, survey.end.offset, "acknowledged records are gone",
                      base::hex_of(acknowledged.hash), base::hex_of(found.hash));
  }
  stats_.recoveries += 1;
  Status rebuilt = rebuild_tail(survey, room);
  if (!rebuilt) {
    poisoned_ = cause;
    return rebuilt;
  }
  reader_.publish(table_, tail());
  return Unit{};
}

}  // namespace braid::log
