// SPDX-License-Identifier: Apache-2.0
#include "storage/index/index_summary.h"

#include <algorithm>
#include <utility>

namespace braid::index {
namespace {

/// A file with fewer entries has no summary, and a larger one a fence after each so many.
constexpr std::uint64_t kEntriesPerFence = 1024;
constexpr std::size_t kRegularFencesMax = 1024;
constexpr std::uint64_t kFencedGroupEntriesMin = 64;
constexpr std::size_t kGroupFencesMax = 512;

// A block of the filter is one cache line: its bits, and their checksum.
constexpr std::size_t kFilterBlockBytes = 64;
constexpr std::size_t kFilterBitBytes = 60;
constexpr std::size_t kKeysPerFilterBlock = 48;
constexpr int kFilterProbes = 6;
constexpr std::size_t kSummaryTrailerBytes = 24;

std::size_t filter_block_of(std::uint64_t hash, std::size_t blocks) {
  return static_cast<std::size_t>(((hash >> 32U) * blocks) >> 32U);
}

/// Calls `visit(byte, mask)` for each bit of a key in its block, until that returns false.
template <class Visit>
bool for_each_filter_bit(std::uint64_t hash, const Visit& visit) {
  auto bits = static_cast<std::uint32_t>(hash);
  for (int i = 0; i < kFilterProbes; ++i, bits *= 0x9E37'79B9U) {
    const std::uint64_t bit = (std::uint64_t{bits} * 8 * kFilterBitBytes) >> 32U;
    if (!visit(static_cast<std::size_t>(bit / 8), 1U << (bit % 8))) return false;
  }
  return true;
}

/// The seeds of the blocks of entries count upwards from `seed`.
std::uint32_t filter_block_sum(std::string_view bits, std::uint64_t seed, std::size_t number) {
  return static_cast<std::uint32_t>(base::xxh3_128(bits, seed - 2 - number).low);
}

std::uint64_t fences_sum(std::string_view bytes, std::uint64_t seed) {
  return base::xxh3_128(bytes, seed - 1).low;
}

}  // namespace

void IndexSummaryWriter::add(std::string_view key, bool is_repeated) {
  if (entries_ % kEntriesPerFence == 0) regular_.push_back({entries_, std::string(key)});
  if (entries_++ == group_begin_.rank) group_begin_.key = key;
  if (is_repeated) return;
  const std::uint64_t hash = IndexSummary::hash_of(key);
  if (hashes_.empty() || hashes_.back() != hash) hashes_.push_back(hash);
}

void IndexSummaryWriter::end_group(std::string_view last_key) {
  if (entries_ - group_begin_.rank >= kFencedGroupEntriesMin &&
      of_groups_.size() < kGroupFencesMax) {
    of_groups_.push_back(group_begin_);
    of_groups_.push_back({entries_ - 1, std::string(last_key)});
  }
  group_begin_.rank = entries_;
}

std::vector<IndexSummaryWriter::Fence> IndexSummaryWriter::chosen_fences(
    std::string_view last_key) {
  std::vector<Fence> fences = std::move(of_groups_);
  const std::size_t stride = ((regular_.size() - 1) / kRegularFencesMax) + 1;
  for (std::size_t i = 0; i < regular_.size(); i += stride)
    fences.push_back(std::move(regular_[i]));
  fences.push_back({entries_ - 1, std::string(last_key)});
  std::ranges::sort(fences, {}, &Fence::rank);
  fences.erase(std::ranges::unique(fences, {}, &Fence::rank).begin(), fences.end());
  return fences;
}

void IndexSummaryWriter::finish(std::string_view last_key, std::uint64_t seed,
                                base::ByteWriter& out) {
  if (entries_ < kEntriesPerFence) return;
  const std::size_t blocks = ((hashes_.size() - 1) / kKeysPerFilterBlock) + 1;
  std::string bits(blocks * kFilterBitBytes, '\0');
  for (const std::uint64_t hash : hashes_) {
    char* const block = &bits[filter_block_of(hash, blocks) * kFilterBitBytes];
    for_each_filter_bit(hash, [block](std::size_t byte, unsigned mask) {
      block[byte] = static_cast<char>(static_cast<unsigned char>(block[byte]) | mask);
      return true;
    });
  }
  while (out.size() % kFilterBlockBytes != 0) out.u8(0);
  for (std::size_t number = 0; number < blocks; ++number) {
    const auto block = std::string_view(bits).substr(number * kFilterBitBytes, kFilterBitBytes);
    out.raw(block);
    out.u32(filter_block_sum(block, seed, number));
  }
  const std::size_t fences_begin = out.size();
  for (const Fence& fence : chosen_fences(last_key)) {
    out.varint(fence.rank);
    out.bytes(fence.key);
  }
  out.u64(out.size() - fences_begin);
  out.u64(blocks);
  out.u64(fences_sum(std::string_view(out.view()).substr(fences_begin), seed));
}

Result<std::optional<IndexSummary>> IndexSummary::open(std::string_view bytes,
                                                       std::uint64_t entries, std::uint64_t seed,
                                                       const env::PartialFile* partial) {
  const auto last = [bytes](std::uint64_t size) {
    return bytes.substr(bytes.size() - std::min<std::uint64_t>(size, bytes.size()));
  };
  if (entries < kEntriesPerFence || bytes.size() < kSummaryTrailerBytes) return std::nullopt;
  BRAID_TRY(env::load_range(partial, last(kFencesGuessBytes)));
  base::ByteReader trailer(last(kSummaryTrailerBytes));
  const std::uint64_t fence_bytes = trailer.u64();
  const std::uint64_t blocks = trailer.u64();
  const std::uint64_t room = bytes.size() - kSummaryTrailerBytes;
  if (fence_bytes > room || blocks == 0 || blocks > (room - fence_bytes) / kFilterBlockBytes)
    return std::nullopt;
  const std::string_view checked = last(fence_bytes + kSummaryTrailerBytes);
  BRAID_TRY(env::load_range(partial, checked));
  if (trailer.u64() != fences_sum(checked.substr(0, checked.size() - sizeof(std::uint64_t)), seed))
    return std::nullopt;
  IndexSummary summary;
  summary.bytes_ = last(checked.size() + (blocks * kFilterBlockBytes));
  summary.filter_ = summary.bytes_.substr(0, blocks * kFilterBlockBytes);
  summary.entries_ = entries;
  summary.seed_ = seed;
  summary.partial_ = partial;
  for (base::ByteReader in(checked.substr(0, fence_bytes)); in.remaining() > 0;) {
    const Fence fence{in.varint(), in.bytes()};
    const Fence* const previous = summary.fences_.empty() ? nullptr : &summary.fences_.back();
    if (in.failed() || fence.rank >= entries ||
        (previous != nullptr && (fence.rank <= previous->rank || fence.key < previous->key)))
      return std::nullopt;
    summary.fences_.push_back(fence);
  }
  return std::optional(std::move(summary));
}

IndexSummary::Ranks IndexSummary::ranks_of(std::string_view key) const {
  const auto above = std::ranges::lower_bound(fences_, key, {}, &Fence::key);
  return {above == fences_.begin() ? 0 : std::prev(above)->rank + 1,
          above == fences_.end() ? entries_ : above->rank};
}

bool IndexSummary::is_block_intact(std::size_t number) const {
  base::ByteReader in(filter_.substr(number * kFilterBlockBytes));
  const std::string_view bits = in.raw(kFilterBitBytes);
  return in.u32() == filter_block_sum(bits, seed_, number);
}

bool IndexSummary::may_have(std::uint64_t hash) const {
  const std::size_t number = filter_block_of(hash, filter_.size() / kFilterBlockBytes);
  const std::string_view block = filter_.substr(number * kFilterBlockBytes, kFilterBlockBytes);
  if (partial_ != nullptr && !partial_->load_ahead(block)) return true;
  const auto is_set = [block](std::size_t byte, unsigned mask) {
    return (static_cast<unsigned char>(block[byte]) & mask) != 0;
  };
  return for_each_filter_bit(hash, is_set) || !is_block_intact(number);  // I6
}

bool IndexSummary::is_filter_intact() const {
  for (std::size_t number = 0; number < filter_.size() / kFilterBlockBytes; ++number) {
    if (!is_block_intact(number)) return false;
  }
  return true;
}

}  // namespace braid::index
