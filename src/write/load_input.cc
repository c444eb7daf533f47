// SPDX-License-Identifier: Apache-2.0
#include "write/load_input.h"

#include <algorithm>
#include <optional>
#include <string>
#include <utility>

#include "load/decompress.h"
#include "write/callers_function.h"

namespace braid::write {
namespace {

// A single row must not pay for a large buffer; a large text is cut for several threads.
constexpr std::size_t kFirstBytes = 512;
constexpr std::size_t kSegmentBytes = std::size_t{256} << 10;
// How much is read before somebody is told.
constexpr std::size_t kToldBytes = std::size_t{1} << 20;
// A line that is longer does not stand in a segment of its own.
constexpr std::size_t kLineBytesMax = std::size_t{8} << 20;
constexpr std::size_t kGrowthBytesMax = std::size_t{64} << 20;

// The text of a source as it comes, cut behind the ends of lines.
class Segments {
 public:
  Segments(LoadSource source, ProgressTeller& progress) : progress_(progress) {
    read_ = [read = std::move(source.read)](char* out, std::size_t size) -> Result<std::size_t> {
      BRAID_ASSIGN(const std::size_t got, call_out("source", [&] { return read(out, size); }));
      if (got <= size) return got;
      return Error(ErrorCode::bad_request, "a source says that it wrote more than there was room")
          .with("limit", size)
          .with("actual", got);
    };
    if (const auto compression = load::compression_of(source.name)) {
      read_ = load::decompressed(*compression, source.name, std::move(read_));
    }
  }

  Result<std::optional<std::string>> next() {
    while (!ended_) {
      if (used_ == open_.size()) {
        if (auto segment = cut()) return segment;
        if (used_ >= kLineBytesMax) return cut_line();
        open_.resize(open_.size() + std::clamp(open_.size(), kFirstBytes, kGrowthBytesMax));
      }
      BRAID_ASSIGN(const std::size_t size, read_(open_.data() + used_, open_.size() - used_));
      ended_ = size == 0;
      digest_.update({open_.data() + used_, size});
      used_ += size;
      BRAID_TRY(tell(size));
    }
    open_.resize(std::exchange(used_, 0));
    if (open_.empty()) return std::optional<std::string>();
    return std::optional(std::exchange(open_, {}));
  }
  /// Requires: next() gave all there is.
  base::Digest digest() { return digest_.finish(); }

 private:
  // Whatever follows is read without segments: memory does not grow with what has no line ends.
  std::optional<std::string> cut_line() {
    used_ = 0;
    return std::exchange(open_, {});
  }

  std::optional<std::string> cut() {
    const std::size_t end = used_ < kSegmentBytes ? std::string::npos : open_.rfind('\n');
    if (end == std::string::npos) return std::nullopt;
    std::string next;
    next.reserve(kSegmentBytes);
    next.append(open_, end + 1);
    open_.resize(end + 1);
    std::string segment = std::exchange(open_, std::move(next));
    used_ = open_.size();
    open_.resize(std::max(kSegmentBytes, used_ * 2));
    return segment;
  }

  Status tell(std::size_t size) {
    untold_ += size;
    const bool is_due = untold_ >= kToldBytes || (ended_ && untold_ > 0);
    return is_due ? progress_.read_bytes(std::exchange(untold_, 0)) : Status(Unit{});
  }

  load::ByteSource read_;
  ProgressTeller& progress_;
  base::Sha256 digest_;
  std::string open_;
  std::size_t used_ = 0;
  std::uint64_t untold_ = 0;
  bool ended_ = false;
};

// Segments that are parsed beside one another: for each thread so many, that none waits long for
// the others.
constexpr std::size_t kThreadSegments = 16;

}  // namespace

Status ProgressTeller::read_bytes(std::uint64_t size) {
  if (!told_) return Unit{};
  const env::Lock lock(mutex_);
  progress_.bytes_read += size;
  return tell();
}

Status ProgressTeller::parsed_rows(std::uint64_t count) {
  if (!told_) return Unit{};
  const env::Lock lock(mutex_);
  progress_.rows_parsed += count;
  return tell();
}

Status ProgressTeller::tell() const {
  const LoadProgress progress = progress_;
  return call_out("progress", [&]() -> Status {
    told_(progress);
    return Unit{};
  });
}

Result<base::Digest> digest_of(LoadSource source, ProgressTeller& progress) {
  Segments segments(std::move(source), progress);
  for (;;) {
    BRAID_ASSIGN(const auto segment, segments.next());
    if (!segment) return segments.digest();
  }
}

Result<base::Digest> read_rows(LoadSource source, const schema::Schema& schema,
                               const env::Crew& crew, ProgressTeller& progress, LoadRows& rows,
                               std::size_t record_bytes_max) {
  rows.begin_file(source.name);
  std::string name = source.name;
  Segments segments(std::move(source), progress);
  load::TextReader reader(
      schema, {std::move(name), [&segments] { return segments.next(); }, record_bytes_max},
      {kLoadRowsMax, rows.size()}, crew, kThreadSegments);
  for (;;) {
    BRAID_ASSIGN(auto blocks, reader.next());
    if (blocks.empty()) return segments.digest();
    const std::size_t before = rows.size();
    BRAID_TRY(rows.add(std::move(blocks), crew));
    BRAID_TRY(progress.parsed_rows(rows.size() - before));
  }
}

}  // namespace braid::write
