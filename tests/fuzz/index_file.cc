// SPDX-License-Identifier: Apache-2.0
// Reads the input as an index file, as one block and as the fences of a summary under correct
// checksums, and as lines that are written to a file of each form and must be read back.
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
  IndexBlock block;
  if (file->entries() == 0 || !file->read(0, block)) return true;
  for (std::size_t i = 0; i < block.size(); ++i) {
    require(block.ordinal(i) < kIdentity.rows);
    require(file->rank(block.key(i)).ok() || !checked);
  }
  return true;
}

// The layout of docs/formats/indexes.md.
std::string file_of_block(IndexForm form, std::uint64_t entries, std::string_view block) {
  base::ByteWriter writer(IndexFileWriter(kIdentity, form).finish().substr(0, 56));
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

void write_and_read(IndexForm form, std::string_view text) {
  // The rows of one key are consecutive, close together or far apart.
  const std::size_t stride = 1 + (70 * (text.size() % 3));
  std::vector<std::string_view> keys;
  while (!text.empty() && keys.size() < 300) {
    keys.push_back(text.substr(0, text.find('\n')));
    text.remove_prefix(std::min(text.size(), keys.back().size() + 1));
  }
  std::sort(keys.begin(), keys.end());
  const auto ordinal_of = [&](std::size_t i) {
    return static_cast<std::uint32_t>((keys[i].size() * 997 % 5000) + (i * stride));
  };
  IndexFileWriter writer(kIdentity, form);
  for (std::size_t i = 0; i < keys.size(); ++i) writer.append(keys[i], ordinal_of(i));
  const std::string bytes = std::move(writer).finish();
  const IndexFile file = *IndexFile::open(bytes, nullptr, kIdentity);
  IndexBlock block;
  for (std::size_t i = 0; i < keys.size(); ++i) {
    const std::size_t at = i % file.block_entries();
    if (at == 0) require(file.read(i / file.block_entries(), block).ok());
    require(block.key(at) == keys[i] && block.ordinal(at) == ordinal_of(i));
    if (i == 0 || keys[i - 1] != keys[i])
      require(*file.rank(keys[i]) == i && *file.rank(keys[i], i / 2) == i);
  }
}

void check_input(std::string_view bytes) {
  read_any(bytes);
  read_as_fences(bytes);
  require(IndexSummary::open(bytes, 5000, 0, nullptr).ok());
  for (const IndexForm form : {IndexForm::kPlain, IndexForm::kCompact}) {
    write_and_read(form, bytes);
    if (bytes.empty()) continue;
    const std::uint64_t entries = 1 + static_cast<std::uint8_t>(bytes[0]) % block_entries_of(form);
    require(read_any(file_of_block(form, entries, bytes.substr(1))));
  }
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  check_input({reinterpret_cast<const char*>(data), size});
  return 0;
}

}  // namespace braid::index
