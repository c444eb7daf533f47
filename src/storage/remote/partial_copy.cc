// SPDX-License-Identifier: Apache-2.0
#include "storage/remote/partial_copy.h"

#include <algorithm>
#include <tuple>
#include <utility>

#include "base/env/read_together.h"
#include "base/util/assert.h"
#include "base/util/coding.h"
#include "base/util/hash.h"

namespace braid::shared {
namespace {

constexpr std::size_t kCopyBlockBytes = PartialCopy::kBlockBytes;
constexpr std::size_t kBlockSumBytes = 4;
constexpr std::size_t kCopyTrailerBytes = 16;
/// A larger range is split into requests that are sent together.
constexpr std::size_t kRequestBlocksMax = 1024;
/// A reader that has passed fewer blocks may have met them by chance.
constexpr std::size_t kPassedBlocksMin = 4;

std::uint64_t block_sums_offset(std::uint64_t size_bytes) {
  return (size_bytes + kCopyBlockBytes - 1) / kCopyBlockBytes * kCopyBlockBytes;
}

std::uint64_t copy_trailer_offset(std::uint64_t size_bytes) {
  const std::uint64_t sums = block_sums_offset(size_bytes);
  return sums + (sums / kCopyBlockBytes * kBlockSumBytes);
}

/// Never 0, which stands for an absent block.
std::uint32_t block_sum(std::string_view bytes, std::size_t block) {
  return std::max(base::crc32c(bytes, static_cast<std::uint32_t>(block)), 1U);
}

std::string copy_trailer(PartialCopy::Sizes sizes) {
  base::ByteWriter out;
  out.u64(sizes.object_bytes);
  out.u64(sizes.loaded_bytes);
  return std::move(out).take();
}

}  // namespace

/// Keeps other threads from downloading the same blocks.
class PartialCopy::Claim {
 public:
  Claim(const PartialCopy& copy, Blocks wanted) : copy_(copy) {
    const auto overlaps = [this](const Blocks& other) {
      return other.begin < blocks_.end && blocks_.begin < other.end;
    };
    const env::Lock lock(copy_.mutex_);
    copy_.adopt(wanted);
    for (blocks_ = copy_.trimmed(wanted); !is_empty(); blocks_ = copy_.trimmed(blocks_)) {
      env::before_download(copy_.workers_);
      if (std::ranges::none_of(copy_.in_flight_, overlaps)) {
        copy_.in_flight_.push_back(blocks_);
        return;
      }
      copy_.landed_.wait(copy_.mutex_);
    }
  }
  ~Claim() {
    const env::Lock lock(copy_.mutex_);
    std::erase(copy_.in_flight_, blocks_);
    copy_.landed_.notify_all();
  }
  Claim(const Claim&) = delete;
  Claim& operator=(const Claim&) = delete;

  bool is_empty() const { return blocks_.begin == blocks_.end; }
  Blocks blocks() const { return blocks_; }

 private:
  const PartialCopy& copy_;
  Blocks blocks_;
};

std::optional<PartialCopy::Sizes> PartialCopy::sizes_of(env::FileSystem& files,
                                                        const std::string& path) {
  const auto file = files.open(path, env::OpenMode::kRead);
  const auto length = file ? (*file)->size() : Result<std::uint64_t>(std::uint64_t{0});
  if (!length || *length < kCopyTrailerBytes) return std::nullopt;
  const std::uint64_t offset = *length - kCopyTrailerBytes;
  const auto trailer = env::read_exactly(**file, path, offset, kCopyTrailerBytes);
  if (!trailer) return std::nullopt;
  base::ByteReader in(*trailer);
  const Sizes sizes{in.u64(), in.u64()};
  if (sizes.object_bytes == 0 || sizes.object_bytes > offset ||
      copy_trailer_offset(sizes.object_bytes) != offset || sizes.loaded_bytes > offset)
    return std::nullopt;
  return sizes;
}

PartialCopy::PartialCopy(Token /*token*/, env::FileSystem& files, env::Workers& workers,
                         std::string path, std::uint64_t size_bytes, Origin origin)
    : files_(files),
      workers_(workers),
      path_(std::move(path)),
      size_bytes_(size_bytes),
      origin_(std::move(origin)),
      loaded_((block_count() + 63) / 64) {}

Result<std::shared_ptr<PartialCopy>> PartialCopy::open(env::FileSystem& files,
                                                       env::Workers& workers, std::string path,
                                                       std::uint64_t size_bytes, Origin origin) {
  const auto copy = std::make_shared<PartialCopy>(Token{}, files, workers, std::move(path),
                                                  size_bytes, std::move(origin));
  const std::uint64_t trailer_offset = copy_trailer_offset(size_bytes);
  const std::optional<Sizes> earlier = sizes_of(files, copy->path_);
  if (earlier && earlier->object_bytes == size_bytes) {
    BRAID_ASSIGN(copy->mapping_, files.map(copy->path_));
    const env::Lock lock(copy->mutex_);
    copy->loaded_bytes_ = earlier->loaded_bytes;
  } else {
    std::ignore = files.remove(copy->path_);
    BRAID_ASSIGN(const auto file, files.open(copy->path_, env::OpenMode::kCreateNew));
    // The checksums are no hole, because reading a hole of a full tmpfs raises SIGBUS.
    const std::uint64_t sums = block_sums_offset(size_bytes);
    BRAID_TRY(file->write_zeros(sums, trailer_offset + kCopyTrailerBytes - sums));
    BRAID_ASSIGN(copy->mapping_, files.map(copy->path_));
    const std::string trailer = copy_trailer({size_bytes, 0});
    BRAID_TRY(file->write_at(trailer_offset, trailer));
    if (!copy->mapping_->bytes().ends_with(trailer)) {
      std::ignore = files.remove(copy->path_);
      return std::shared_ptr<PartialCopy>();
    }
  }
  BRAID_ASSIGN(copy->identity_, files.stat(copy->path_));
  return copy;
}

PartialCopy::Blocks PartialCopy::blocks_of(std::string_view range) const {
  if (range.empty()) return {};
  const auto offset = static_cast<std::size_t>(range.data() - mapping_->bytes().data());
  BRAID_ASSERT(offset < size_bytes_ && range.size() <= size_bytes_ - offset);
  return {offset / kBlockBytes, (offset + range.size() + kBlockBytes - 1) / kBlockBytes};
}

PartialCopy::Blocks PartialCopy::trimmed(Blocks blocks) const {
  while (blocks.begin < blocks.end && is_loaded(blocks.begin)) ++blocks.begin;
  while (blocks.begin < blocks.end && is_loaded(blocks.end - 1)) --blocks.end;
  return blocks;
}

bool PartialCopy::has(std::string_view range) const {
  const Blocks missing = trimmed(blocks_of(range));
  return missing.begin == missing.end;
}

void PartialCopy::mark_loaded(Blocks blocks) const {
  for (std::size_t block = blocks.begin; block < blocks.end; ++block)
    loaded_[block / 64].fetch_or(std::uint64_t{1} << (block % 64), std::memory_order_release);
}

void PartialCopy::adopt(Blocks blocks) const {
  base::ByteReader sums(
      mapping_->bytes().substr(block_sums_offset(size_bytes_) + (blocks.begin * kBlockSumBytes)));
  for (std::size_t block = blocks.begin; block < blocks.end; ++block) {
    const std::uint32_t sum = sums.u32();
    if (sum != 0 && !is_loaded(block) &&
        sum == block_sum(bytes().substr(block * kBlockBytes, kBlockBytes), block))
      mark_loaded({block, block + 1});
  }
}

Status PartialCopy::load(std::string_view range) const { return load_blocks(blocks_of(range)); }

Status PartialCopy::load_ahead(std::string_view range) const {
  Blocks wanted = trimmed(blocks_of(range));
  if (wanted.begin != wanted.end) {
    const env::Lock lock(mutex_);
    adopt(wanted);
    wanted = trimmed(wanted);
  }
  if (wanted.begin == wanted.end) return Unit{};
  std::size_t before = 0;
  while (before < std::min(wanted.begin, kRequestBlocksMax) && is_loaded(wanted.begin - before - 1))
    ++before;
  std::size_t after = 0;
  while (after < std::min(block_count() - wanted.end, kRequestBlocksMax) &&
         is_loaded(wanted.end + after))
    ++after;
  if (before >= kPassedBlocksMin) wanted.end = std::min(block_count(), wanted.end + (3 * before));
  if (after >= kPassedBlocksMin) wanted.begin -= std::min(wanted.begin, 3 * after);
  return load_blocks(wanted);
}

Status PartialCopy::load_blocks(Blocks blocks) const {
  const Blocks missing = trimmed(blocks);
  if (missing.begin == missing.end) return Unit{};
  const std::size_t parts = (missing.end - missing.begin - 1) / kRequestBlocksMax;
  return env::read_together(parts + 1, [&](std::size_t part) {
    const std::size_t begin = missing.begin + (part * kRequestBlocksMax);
    return load_part({begin, std::min(missing.end, begin + kRequestBlocksMax)});
  });
}

Status PartialCopy::load_part(Blocks blocks) const {
  {
    const Claim claim(*this, blocks);
    if (claim.is_empty()) return Unit{};
    const std::uint64_t offset = claim.blocks().begin * kBlockBytes;
    const std::uint64_t end =
        std::min<std::uint64_t>(size_bytes_, claim.blocks().end * kBlockBytes);
    const Result<store::ObjectRange> downloaded = origin_.download(offset, end - offset);
    if (!downloaded && downloaded.error().code() == ErrorCode::corrupt) discard();
    if (!downloaded) return downloaded.error();
    BRAID_TRY(add(*downloaded));
  }
  const Blocks missing = trimmed(blocks);
  BRAID_ASSERT(missing.begin == missing.end);
  return Unit{};
}

Status PartialCopy::add(const store::ObjectRange& downloaded) const {
  if (downloaded.object_bytes == size_bytes_)
    return write(downloaded.offset / kBlockBytes, downloaded.bytes, false);
  discard();
  return Error(ErrorCode::corrupt, "a file in the back end has the wrong size")
      .with("expected", size_bytes_)
      .with("actual", downloaded.object_bytes);
}

Result<std::shared_ptr<env::File>> PartialCopy::writable() const {
  if (detached_ != nullptr) return detached_;
  auto file = files_.open(path_, env::OpenMode::kReadWrite);
  if (file && (*file)->is(identity_)) return std::shared_ptr<env::File>(*std::move(file));
  if (!file && file.error().code() != ErrorCode::not_found) return file.error();
  is_in_cache_ = false;
  return Error(ErrorCode::unavailable, "a file of the local cache was deleted while it was in use")
      .with("file", path_)
      .with("remedy", "repeat the request");
}

// Room is made without the mutex, because that may evict this very copy.
Status PartialCopy::write(std::size_t first, std::string_view bytes, bool replaces) const {
  const auto attempt = [&] { return write_once(first, bytes, replaces); };
  return origin_.with_room ? origin_.with_room(attempt) : attempt();
}

Status PartialCopy::write_once(std::size_t first, std::string_view bytes, bool replaces) const {
  const std::size_t end = first + ((bytes.size() + kBlockBytes - 1) / kBlockBytes);
  std::uint64_t loaded_bytes = 0;
  {
    const env::Lock lock(mutex_);
    BRAID_ASSIGN(const auto file, writable());
    for (Blocks run{first, first}; run.end < end;) {
      const auto is_written = [&](std::size_t block) { return replaces || !is_loaded(block); };
      for (run.begin = run.end; run.begin < end && !is_written(run.begin);) ++run.begin;
      base::ByteWriter sums;
      for (run.end = run.begin; run.end < end && is_written(run.end); ++run.end)
        sums.u32(block_sum(bytes.substr((run.end - first) * kBlockBytes, kBlockBytes), run.end));
      if (run.begin == run.end) break;
      const std::size_t run_bytes = (run.end - run.begin) * kBlockBytes;
      BRAID_TRY(file->write_at(run.begin * kBlockBytes,
                               bytes.substr((run.begin - first) * kBlockBytes, run_bytes)));
      BRAID_TRY(file->write_at(block_sums_offset(size_bytes_) + (run.begin * kBlockSumBytes),
                               sums.view()));
      mark_loaded(run);
      loaded_bytes_ = std::min(block_sums_offset(size_bytes_), loaded_bytes_ + run_bytes);
    }
    loaded_bytes = loaded_bytes_;
    BRAID_TRY(file->write_at(copy_trailer_offset(size_bytes_),
                             copy_trailer({size_bytes_, loaded_bytes})));
  }
  if (is_in_cache_) origin_.note_growth(loaded_bytes);
  return Unit{};
}

// Bytes that a reader has verified are replaced by the same bytes, so it may go on using them.
Result<bool> PartialCopy::repair() const {
  const env::Lock lock(repair_mutex_);
  if (!is_repaired_) {
    discard();
    BRAID_ASSIGN(const auto whole, origin_.verified());
    const bool is_intact = whole != nullptr && whole->bytes().size() == size_bytes_;
    if (is_intact) BRAID_TRY(write(0, whole->bytes(), true));
    is_repaired_ = is_intact;
  }
  return *is_repaired_;
}

void PartialCopy::discard() const {
  if (is_in_cache_) origin_.discard();
}

void PartialCopy::detach() const {
  const env::Lock lock(mutex_);
  if (auto file = writable()) detached_ = *std::move(file);
  is_in_cache_ = false;
}

}  // namespace braid::shared
