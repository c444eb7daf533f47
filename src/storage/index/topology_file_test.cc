// SPDX-License-Identifier: Apache-2.0
#include "storage/index/topology_file.h"

#include <algorithm>
#include <numeric>
#include <random>

#include <gtest/gtest.h>

namespace braid::index {
namespace {

using columnar::arrow::Buffer;
using Numbers = env::LargeVector<std::uint32_t>;

// Random lists with one hub. Both directions get the same arrays.
class StoredLists : public testing::Test {
 protected:
  static constexpr std::uint32_t kNodeCount = 768;

  StoredLists() {
    std::mt19937 random(7);  // NOLINT(bugprone-random-generator-seed): repeatable
    auto& arrays = topology_.arrays;
    arrays[kOffsets] = {0};
    for (std::uint32_t node = 0; node < kNodeCount; ++node) {
      Numbers& list = lists_.emplace_back(node == 255 ? 900 : node < 500 ? random() % 3 : 1);
      for (std::uint32_t& other : list) other = static_cast<std::uint32_t>(random() % 40);
      std::ranges::sort(list);
      arrays[kNodes].insert(arrays[kNodes].end(), list.begin(), list.end());
      arrays[kOffsets].push_back(static_cast<std::uint32_t>(arrays[kNodes].size()));
    }
    arrays[kEdges].resize(arrays[kNodes].size());
    std::iota(arrays[kEdges].begin(), arrays[kEdges].end(), 0U);
    std::copy_n(arrays.begin(), std::size_t{kArraysPerSide}, arrays.begin() + kArraysPerSide);
    key_ = {nullptr, {1, 2}, arrays[kEdges].size(), kNodeCount, kNodeCount};
    bytes_ = TopologyFile::encode(topology_, key_);
  }

  static std::optional<Numbers> list_of(const TopologyFile& file, std::uint32_t node) {
    const auto slice = file.slice_of(kOffsets, node);
    Numbers list(slice ? slice->size : 0);
    if (!slice || !file.read(kNodes, slice->begin, list)) return std::nullopt;
    return list;
  }

  std::vector<Numbers> lists_;
  TopologyArrays topology_;
  TopologyKey key_;
  std::string bytes_;
};

TEST_F(StoredLists, ReadInPlaceThenEqualTheWrittenOnes) {
  const auto file = TopologyFile::open(Buffer::copy_of(bytes_), key_);
  ASSERT_TRUE(file && file->has_directory());

  for (std::uint32_t node = 0; node < kNodeCount; ++node)
    EXPECT_EQ(list_of(*file, node), lists_[node]);
  EXPECT_EQ(list_of(*file, kNodeCount), Numbers());
  const TopologyFile::Slice hub = *file->slice_of(kOffsets, 255);
  for (std::uint32_t other = 0; other <= 40; ++other) {
    const auto expected = std::ranges::equal_range(lists_[255], other);
    const TopologyFile::Slice found = *file->find(kNodes, hub, other);
    EXPECT_EQ(found.size, expected.size());
    EXPECT_EQ(std::int64_t{found.begin - hub.begin}, expected.begin() - lists_[255].begin());
  }
}

TEST_F(StoredLists, WithAByteChangedThenAReadIsRightOrFailsAndMostSucceed) {
  std::size_t failures = 0;
  for (std::size_t at = 0; at < bytes_.size(); ++at) {
    std::string changed = bytes_;
    changed[at] ^= 2;
    const auto file = TopologyFile::open(Buffer::copy_of(changed), key_);
    const std::optional<Numbers> list = file ? list_of(*file, 510) : std::nullopt;
    ASSERT_EQ(list.value_or(lists_[510]), lists_[510]) << at;
    failures += list ? 0 : 1;
  }
  EXPECT_GT(failures, 0U);
  EXPECT_LT(failures, bytes_.size() / 8);  // only the runs of the node are verified
}

TEST_F(StoredLists, WithoutADirectoryThenAreUnpacked) {
  std::size_t runs = 0;
  for (const Numbers& array : topology_.arrays) runs += (array.size() + 255) / 256;
  base::ByteWriter earlier(bytes_.substr(0, bytes_.size() - 16 * runs - 8));
  earlier.u32(base::crc32c(earlier.view()));

  const auto file = TopologyFile::open(Buffer::copy_of(earlier.view()), key_);

  ASSERT_TRUE(file && !file->has_directory());
  for (std::size_t i = 0; i < kTopologyArrays; ++i) {
    Numbers values(file->size(i));
    file->unpack(i, values.data());
    EXPECT_EQ(values, topology_.arrays[i]);
  }
}

}  // namespace
}  // namespace braid::index
