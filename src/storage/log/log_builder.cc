// SPDX-License-Identifier: Apache-2.0
#include "storage/log/log_builder.h"

#include <algorithm>
#include <utility>

namespace braid::log {
namespace {

constexpr std::uint64_t kBuiltSegmentBytes = std::uint64_t{16} << 20U;
constexpr std::uint64_t kBuiltFreeBytes = std::uint64_t{1} << 20U;
constexpr std::size_t kBuilderBufferBytes = std::size_t{1} << 20U;
/// Reading one record decodes its whole frame, so frames stay small.
constexpr std::size_t kBuiltGroupBytes = std::size_t{64} << 10U;

}  // namespace

Status continue_chain(LogTail& last, const Record& record) {
  if (record.position != last.last.next() ||
      record.hash != chain_hash(last.hash, record.position, record.type, record.sections)) {
    return Error(ErrorCode::corrupt, "a log record does not continue the hash chain")
        .with("position", last.last.next().value);
  }
  last.last = record.position;
  last.hash = record.hash;
  last.time_ms = std::max(last.time_ms, record.time_ms);
  return Unit{};
}

LogBuilder::LogBuilder(env::Env& env, std::string directory, GraphId graph, const LogTail& start)
    : env_(env), directory_(std::move(directory)), graph_(graph), last_(start) {
  at_.next = at_.log_first = start.last.next();
  at_.hash = start.hash;
  at_.epoch = {1};
  at_.time_ms = start.time_ms;
}

Status LogBuilder::append(const Record& record) {
  RecordDraft draft{record.type, record.sections};
  const std::size_t bytes = encoded_size(draft);
  if (record.time_ms != last_.time_ms || group_bytes_ + bytes > kBuiltGroupBytes)
    BRAID_TRY(write_group());
  BRAID_TRY(continue_chain(last_, record));
  group_.push_back(std::move(draft));
  group_bytes_ += bytes;
  return Unit{};
}

Status LogBuilder::finish() {
  BRAID_TRY(write_group());
  if (file_ == nullptr) BRAID_TRY(begin_segment());
  // The next writer overwrites the clean stop, so a seal must prove the last group.
  BRAID_TRY(write_frame(encode_frame(header_.key, next_frame(FrameKind::kSeal), {})));
  BRAID_TRY(end_segment(FrameKind::kCleanStop));
  return env_.files.sync_directory(directory_);
}

FrameHeader LogBuilder::next_frame(FrameKind kind) const {
  FrameHeader frame;
  frame.kind = kind;
  frame.epoch = at_.epoch;
  frame.offset = at_.offset;
  frame.first = at_.next;
  frame.time_ms = kind == FrameKind::kRecords ? last_.time_ms : at_.time_ms;
  frame.hash_before = frame.hash_after = at_.hash;
  return frame;
}

Status LogBuilder::write_frame(const EncodedFrame& frame) {
  buffer_ += frame.bytes;
  advance(at_, frame.header);
  return buffer_.size() < kBuilderBufferBytes ? Status(Unit{}) : write_buffer();
}

Status LogBuilder::write_buffer() {
  BRAID_TRY(file_->write_at(at_.offset - buffer_.size(), buffer_));
  buffer_.clear();
  return Unit{};
}

Status LogBuilder::write_group() {
  if (group_.empty()) return Unit{};
  if (at_.offset >= kBuiltSegmentBytes) BRAID_TRY(end_segment(FrameKind::kContinued));
  if (file_ == nullptr) BRAID_TRY(begin_segment());
  BRAID_TRY(write_frame(encode_group(header_.key, next_frame(FrameKind::kRecords), group_)));
  group_.clear();
  group_bytes_ = 0;
  return Unit{};
}

Status LogBuilder::begin_segment() {
  header_.key = make_segment_key(graph_, env_.random);
  header_.first = at_.next;
  header_.epoch = at_.epoch;
  header_.log_first = at_.log_first;
  header_.time_ms = at_.time_ms;
  header_.hash_before = at_.hash;
  at_ = start_of(header_);
  BRAID_ASSIGN(file_, env_.files.open(env::join(directory_, segment_name(header_.first)),
                                      env::OpenMode::kCreateNew));
  return Unit{};
}

Status LogBuilder::end_segment(FrameKind marker) {
  BRAID_TRY(write_frame(encode_frame(header_.key, next_frame(marker), {})));
  BRAID_TRY(write_buffer());
  const std::uint64_t free_bytes = marker == FrameKind::kCleanStop ? kBuiltFreeBytes : 0;
  BRAID_TRY(file_->write_zeros(at_.offset, free_bytes));
  header_.segment_bytes = at_.offset + free_bytes;
  BRAID_TRY(file_->write_at(0, encode_segment_header(header_)));
  return std::exchange(file_, nullptr)->sync();
}

}  // namespace braid::log
