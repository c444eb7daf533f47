// SPDX-License-Identifier: Apache-2.0
#include <memory>
#include <thread>
#include <vector>

#include <gtest/gtest.h>

#include "base/env/cache.h"

namespace braid::env {
namespace {

class Caches : public testing::Test {
 protected:
  CachePool pool_{1000};
  int evictions_ = 0;
  Cache<int, int> one_{{.on_eviction = [this] { ++evictions_; }, .pool = &pool_}};
  Cache<int, int> other_{{.pool = &pool_}};
};

TEST_F(Caches, TheLeastRecentlyUsedEntryOfAnyCacheMakesRoom) {
  one_.put(1, 10, 300);
  one_.put(2, 20, 300);
  other_.put(3, 30, 300);
  one_.get(1);
  other_.put(4, 40, 600);
  EXPECT_EQ((std::vector{one_.get(1), one_.get(2), other_.get(3), other_.get(4)}),
            (std::vector{10, 0, 0, 40}));
  EXPECT_EQ(pool_.bytes(), 900U);
  EXPECT_EQ(evictions_, 1);
}

TEST_F(Caches, AnEntryThatIsTooLargeLeavesTheOthers) {
  other_.put(1, 10, 300);
  one_.put(2, 20, 900);
  EXPECT_EQ(other_.get(1), 10);
  EXPECT_EQ(pool_.bytes(), 300U);
}

TEST_F(Caches, ASharedObjectCountsOnceUntilItsLastEntryGoes) {
  for (int key = 0; key < 3; ++key) one_.access().add(key, 1, {10, {{this, 500}}});
  EXPECT_EQ(pool_.bytes(), 530U);
  one_.access().erase_if([](const auto& entry) { return entry.key() < 2; });
  EXPECT_EQ(pool_.bytes(), 510U);
  one_.clear();
  EXPECT_EQ(pool_.bytes(), 0U);
}

TEST_F(Caches, NoValueOutlivesACacheFromWhichOthersEvict) {
  const auto churn = [this] {
    for (int round = 0; round < 200; ++round) {
      const auto value = std::make_shared<int>();
      {
        Cache<int, std::shared_ptr<int>> own({.pool = &pool_});
        for (int key = 0; key < 20; ++key) own.put(key, value, 100);
      }
      ASSERT_EQ(value.use_count(), 1);
    }
  };
  std::vector<std::thread> threads(4);
  for (std::thread& thread : threads) thread = std::thread(churn);
  for (std::thread& thread : threads) thread.join();
  EXPECT_EQ(pool_.bytes(), 0U);
}

TEST(BuildMemory, BuildsShareOneLimitButASmallOneRuns) {
  const std::uint64_t most = bytes_for(MemoryShare::kWork);
  BuildMemory second("an index");
  {
    BuildMemory first("an index");
    ASSERT_TRUE(first.resize(most));
    EXPECT_EQ(second.resize(most / 2).error().code(), ErrorCode::resource_limit);
    EXPECT_TRUE(second.resize(1000));
  }
  EXPECT_TRUE(second.resize(most / 2));
}

}  // namespace
}  // namespace braid::env
