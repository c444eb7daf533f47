// SPDX-License-Identifier: Apache-2.0
#include "base/env/cache_memory.h"

#include <cstring>
#include <string>
#include <vector>

#include <gtest/gtest.h>

namespace braid::env {
namespace {

TEST(CacheMemory, BlocksBeyondTheLimitLeaveTheHeapAndKeepTheirBytes) {
  CacheMemory memory(2500);
  std::vector<std::shared_ptr<char>> blocks;
  for (int i = 0; i < 9; ++i)
    std::memset(blocks.emplace_back(memory.allocate(1000)).get(), i, 1000);
  EXPECT_EQ(memory.heap_bytes(), 2000U);
  for (std::size_t i = 0; i < blocks.size(); ++i)
    EXPECT_EQ(std::string(blocks[i].get(), 1000), std::string(1000, static_cast<char>(i)));
  blocks.clear();
  EXPECT_EQ(memory.heap_bytes(), 0U);
}

TEST(CacheMemory, FreeingABlockOfAFileLeavesItsNeighbours) {
  constexpr std::size_t kBytes = 100'001;
  CacheMemory memory(0);
  std::vector<std::shared_ptr<char>> blocks(3);
  for (auto& block : blocks) std::memset((block = memory.allocate(kBytes)).get(), 'x', kBytes);
  blocks.erase(blocks.begin() + 1);
  for (const auto& block : blocks)
    EXPECT_EQ(std::string(block.get(), kBytes), std::string(kBytes, 'x'));
}

}  // namespace
}  // namespace braid::env
