// SPDX-License-Identifier: Apache-2.0
#include "txn/projection/postings.h"

#include <algorithm>

#include "base/util/coding.h"
#include "txn/projection/snapshot_file.h"

namespace braid::projection {
namespace {

constexpr std::size_t kBlockPostings = 256;
constexpr std::size_t kBlockBytes = kBlockPostings * kPostingBytes + kChecksumBytes;

Result<std::string_view> block_at(std::string_view bytes, std::size_t block) {
  auto found = read_checked(bytes.substr(block * kBlockBytes, kBlockBytes));
  if (!found || (!found->empty() && found->size() % kPostingBytes == 0)) return found;
  return Error(ErrorCode::corrupt, "a block has an invalid size");
}

}  // namespace

std::string encode_postings(std::span<const Posting> postings) {
  std::string out;
  while (!postings.empty()) {
    const std::size_t count = std::min(postings.size(), kBlockPostings);
    base::ByteWriter block;
    for (const Posting& posting : postings.first(count)) {
      block.u64(posting.key);
      block.u64(posting.position.value);
    }
    append_checked(out, block.view());
    postings = postings.subspan(count);
  }
  return out;
}

Result<std::vector<Posting>> read_postings(std::string_view bytes, const KeyRange& range) {
  const std::size_t blocks = (bytes.size() + kBlockBytes - 1) / kBlockBytes;
  std::size_t first = 0;  // the last block that begins below the range
  for (std::size_t end = blocks; end - first > 1;) {
    const std::size_t middle = first + (end - first) / 2;
    BRAID_ASSIGN(const std::string_view block, block_at(bytes, middle));
    (base::ByteReader(block).u64() < range.low ? first : end) = middle;
  }
  std::vector<Posting> found;
  Posting previous;
  for (std::size_t i = first; i < blocks && previous.key <= range.high; ++i) {
    BRAID_ASSIGN(const std::string_view block, block_at(bytes, i));
    for (base::ByteReader reader(block); reader.remaining() > 0;) {
      const Posting posting{reader.u64(), Position{reader.u64()}};
      if (posting <= previous) return Error(ErrorCode::corrupt, "the entries are not sorted");
      if (range.contains(posting.key)) found.push_back(posting);
      previous = posting;
    }
  }
  return found;
}

}  // namespace braid::projection
