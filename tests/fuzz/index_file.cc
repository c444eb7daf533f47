// SPDX-License-Identifier: Apache-2.0
// Reads the input as an index file, as one block and as the fences of a summary under correct
// checksums, and as lines that are written to a file and must be read back.
#include "storage/index/index_file.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <string>
#include <string_view>
#include <vector>

namespace braid::index {
namespace {

constexpr IndexIdentity kIdentity{{}, 1U << 20U, 1};

void require(bool condition) {
  if (!condition) std::abort();
}

bool read_any(std::string_view bytes) {
  const auto file = IndexFile::open(bytes, nullptr, kIdentity);
  const Status checked = file ? file->check() : Status(file.error());
  require(checked || checked.error().code() == ErrorCode::corrupt);
  if (!file) return false;
  const auto rank = file->rank("key");
  require(rank ? *rank <= file->entries() : !checked);
  return true;
}

// The layout of docs/formats/indexes.md.
std::string file_of_block(std::uint64_t entries, std::string_view block) {
  base::ByteWriter writer(IndexFileWriter(kIdentity).finish().substr(0, 56));
  const std::uint64_t seed = base::xxh3_128(writer.view()).low;
  writer.u64(entries);
  writer.u64(80 + block.size() + 24);
  writer.u64(base::xxh3_128(writer.view()).low);
  writer.raw(block);
  writer.u64(base::xxh3_128(block, seed).low);
  writer.u64(80);
  writer.u64(80 + block.size() + 8);
  return writer.view();
}

void read_as_fences(std::string_view fences) {
  constexpr std::uint64_t kEntries = 5000;
  constexpr std::uint64_t kSeed = 7;
  base::ByteWriter checked{std::string(fences)};
  checked.u64(fences.size());
  checked.u64(1);
  checked.u64(base::xxh3_128(checked.view(), kSeed - 1).low);
  const std::string bytes = std::string(64, '\0') + checked.view();
  const auto summary = *IndexSummary::open(bytes, kEntries, kSeed, nullptr);
  if (!summary) return;
  const auto [least, most] = summary->ranks_of(fences.substr(fences.size() / 2));
  require(least <= most && most <= kEntries && summary->may_have(1));
}

void write_and_read(std::string_view text) {
  std::vector<std::string_view> keys;
  while (!text.empty() && keys.size() < 200) {
    keys.push_back(text.substr(0, text.find('\n')));
    text.remove_prefix(std::min(text.size(), keys.back().size() + 1));
  }
  std::sort(keys.begin(), keys.end());
  IndexFileWriter writer(kIdentity);
  for (std::uint32_t i = 0; i < keys.size(); ++i) writer.append(keys[i], i);
  const std::string bytes = std::move(writer).finish();
  const IndexFile file = *IndexFile::open(bytes, nullptr, kIdentity);
  IndexBlock block;
  for (std::size_t i = 0; i < keys.size(); ++i) {
    require(file.read(i / kBlockEntries, block).ok());
    require(block.key(i % kBlockEntries) == keys[i] && block.ordinal(i % kBlockEntries) == i);
    if (i == 0 || keys[i - 1] != keys[i])
      require(*file.rank(keys[i]) == i && *file.rank(keys[i], i / 2) == i);
  }
}

void check_input(std::string_view bytes) {
  read_any(bytes);
  read_as_fences(bytes);
  require(IndexSummary::open(bytes, 5000, 0, nullptr).ok());
  write_and_read(bytes);
  if (bytes.empty()) return;
  const std::uint64_t entries = 1 + static_cast<std::uint8_t>(bytes[0]) % kBlockEntries;
  require(read_any(file_of_block(entries, bytes.substr(1))));
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  check_input({reinterpret_cast<const char*>(data), size});
  return 0;
}

}  // namespace braid::index
