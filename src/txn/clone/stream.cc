// SPDX-License-Identifier: Apache-2.0
#include "txn/clone/stream.h"

#include <algorithm>
#include <memory>

#include <fmt/format.h>

#include "base/util/coding.h"
#include "base/util/error_names.h"
#include "base/util/hash.h"
#include "base/util/utf8.h"

namespace braid::clones {
namespace {

constexpr std::string_view kStreamMagic = "BRAIDCLN";
constexpr char kStreamVersion = 2;
constexpr std::size_t kStartBytes = kStreamMagic.size() + 1;
constexpr std::size_t kFrameHeadBytes = 5;
constexpr std::size_t kChecksumBytes = 8;
constexpr std::size_t kCollectedBytes = std::size_t{64} << 10U;
constexpr std::size_t kResidentBytes = std::size_t{1} << 20U;
constexpr std::size_t kTableSectionBytes = std::size_t{2} << 20U;
constexpr std::size_t kErasedListsMax = std::size_t{1} << 24U;
constexpr std::size_t kStreamTablesMax = std::size_t{1} << 18U;

/// Each checksum covers the frames before it too.
std::uint64_t checksum_of(std::uint64_t previous, Part part, std::string_view payload) {
  return base::xxh3_128(payload, previous + static_cast<std::uint8_t>(part)).low;
}

Error too_large_frame(std::size_t bytes, std::size_t limit) {
  return Error(ErrorCode::resource_limit, "a row or a message of the transfer is too large")
      .with("limit", limit)
      .with("actual", bytes);
}

std::size_t bytes_max_of(Part part) {
  return part == Part::kRows || part == Part::kWrite ? kFrameBytesMax : kMessageBytesMax;
}

Error sent_error(std::string_view payload) {
  base::ByteReader in(payload);
  const std::string_view code = in.bytes();
  const std::string message = base::well_formed(in.bytes());
  Error error(base::error_code_named(code), message);
  while (in.remaining() > 0) {
    std::string name = base::well_formed(in.bytes());
    error = error.with(std::move(name), base::well_formed(in.bytes()));
  }
  return error;
}

}  // namespace

Error damaged_stream(std::string_view problem) {
  return Error(ErrorCode::bad_request,
               fmt::format("the stream of the transfer is damaged: {}", problem))
      .with("remedy",
            "repeat the command; if it fails again, check the proxies between the two graphs");
}

StreamWriter::StreamWriter(ExportSink sink)
    : sink_(std::move(sink)), pending_(std::string(kStreamMagic) + kStreamVersion) {}

Status StreamWriter::add(Part part, std::string_view payload) {
  if (payload.size() > bytes_max_of(part))
    return too_large_frame(payload.size(), bytes_max_of(part));
  checksum_ = checksum_of(checksum_, part, payload);
  base::ByteWriter out(std::move(pending_));
  out.u8(static_cast<std::uint8_t>(part));
  out.u32(static_cast<std::uint32_t>(payload.size()));
  out.raw(payload);
  out.u64(checksum_);
  pending_ = std::move(out).take();
  return pending_.size() < kCollectedBytes ? Status(Unit{}) : flush();
}

Status StreamWriter::add_error(const Error& error) {
  base::ByteWriter out;
  out.bytes(name_of(error.code()));
  out.bytes(error.message());
  for (const auto& [name, value] : error.details()) {
    out.bytes(name);
    out.bytes(value);
  }
  return add(Part::kError, out.view());
}

Status StreamWriter::end() {
  BRAID_TRY(add(Part::kEnd, {}));
  return pending_.empty() ? Status(Unit{}) : flush();
}

Status StreamWriter::flush() {
  has_begun_ = true;
  Status sent = sink_(pending_);
  pending_.clear();
  return sent;
}

Stream::Stream() : spool_(kResidentBytes, std::make_shared<env::SpaceCharge>()) {}

Status Stream::check_start() const {
  BRAID_ASSIGN(const std::string start, spool_.read_at(0, kStartBytes));
  if (start.size() < kStartBytes || !start.starts_with(kStreamMagic))
    return damaged_stream("it does not begin as the stream of a clone does");
  if (start.back() == kStreamVersion) return Unit{};
  return Error(ErrorCode::unsupported, "the clone and its origin use different stream versions")
      .with("found", std::uint64_t{static_cast<std::uint8_t>(start.back())})
      .with("supported", std::uint64_t{kStreamVersion})
      .with("remedy", "upgrade the older of the two programs");
}

Status Stream::append(std::string_view bytes) {
  const bool was_short = spool_.size() < kStartBytes;
  BRAID_TRY(spool_.append(bytes));
  return was_short && spool_.size() >= kStartBytes ? check_start() : Status(Unit{});
}

Status Stream::seal(history::Charge memory) {
  BRAID_TRY(check_start());
  std::uint64_t checksum = 0;
  for (std::uint64_t begin = kStartBytes;;) {
    const auto at_frame = [begin](const Error& error) { return error.with("byte", begin); };
    BRAID_ASSIGN(const std::string head, spool_.read_at(begin, kFrameHeadBytes));
    base::ByteReader in(head);
    const auto part = static_cast<Part>(in.u8());
    const std::size_t size = in.u32();
    if (size > bytes_max_of(part)) return at_frame(too_large_frame(size, bytes_max_of(part)));
    const std::uint64_t end = begin + kFrameHeadBytes + size + kChecksumBytes;
    if (end > spool_.size()) return at_frame(damaged_stream("it ends too early"));
    BRAID_TRY(memory.grow(size));
    BRAID_ASSIGN(std::string payload,
                 spool_.read_at(begin + kFrameHeadBytes, size + kChecksumBytes));
    const std::uint64_t stated = base::ByteReader(std::string_view(payload).substr(size)).u64();
    payload.resize(size);
    checksum = checksum_of(checksum, part, payload);
    if (checksum != stated) return at_frame(damaged_stream("a frame has a wrong checksum"));
    if (part == Part::kError) return sent_error(payload);
    if (part == Part::kEnd)
      return end == spool_.size() ? Status(Unit{})
                                  : at_frame(damaged_stream("bytes follow its end"));
    const Status indexed = index_frame(part, std::move(payload), begin, end);
    if (!indexed) return at_frame(indexed.error());
    memory.release(size);
    begin = end;
  }
}

Status Stream::index_frame(Part part, std::string payload, std::uint64_t begin, std::uint64_t end) {
  if (part == Part::kMessage && begin == kStartBytes) {
    message_ = std::move(payload);
    return Unit{};
  }
  if (part == Part::kErasedIds && writes_.empty() && erased_ids_.size() < kErasedListsMax) {
    erased_ids_.push_back(begin);
    return Unit{};
  }
  if (part == Part::kWrite && writes_.size() < kWritesMax) {
    writes_.push_back({begin});
    return Unit{};
  }
  if (part != Part::kRows || writes_.empty())
    return damaged_stream("a frame is of an unknown kind, out of order, or one too many");
  Write& write = writes_.back();
  base::ByteReader in(payload);
  const std::uint64_t table = in.varint();
  const std::uint64_t rows = in.varint();
  if (in.failed() || rows == 0 || rows > in.remaining() ||
      (!write.tables.empty() && table < write.tables.rbegin()->first))
    return damaged_stream("a frame of rows is malformed");
  std::vector<std::uint64_t>& offsets = write.tables[table];
  if (offsets.empty()) {
    if (++table_count_ > kStreamTablesMax) return damaged_stream("it has too many tables");
    offsets = {begin, end};
  }
  if (begin - *std::next(offsets.rbegin()) >= kTableSectionBytes) offsets.emplace_back();
  offsets.back() = end;
  write.largest_frame_bytes = std::max<std::uint64_t>(write.largest_frame_bytes, payload.size());
  write.rows += rows;
  write.bytes += payload.size();
  return Unit{};
}

Result<std::string> Stream::payload_at(std::uint64_t& offset) const {
  BRAID_ASSIGN(const std::string head, spool_.read_at(offset + 1, kFrameHeadBytes - 1));
  const std::size_t size = base::ByteReader(head).u32();
  const std::uint64_t begin = offset + kFrameHeadBytes;
  offset = begin + size + kChecksumBytes;
  return spool_.read_at(begin, size);
}

}  // namespace braid::clones
