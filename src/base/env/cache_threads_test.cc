// SPDX-License-Identifier: Apache-2.0
#include <atomic>
#include <memory>
#include <thread>
#include <vector>

#include <gtest/gtest.h>

#include "base/env/cache.h"
#include "base/env/heap_watch.h"
#include "support/sim_time.h"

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

/// Stands for memory that a cached value holds, and calls `release` when the value is destroyed.
template <class Release>
std::shared_ptr<void> value_that_calls(Release release) {
  return {nullptr, [release](const void* /*value*/) { release(); }};
}

TEST_F(Caches, ChargesAreCountedAndEvictTheOldestEntries) {
  Cache<int, std::shared_ptr<void>> views({.pool = &pool_, .holds_charges = true});
  for (int key = 0; key < 10; ++key) {
    pool_.recharge(0, 300);
    views.put(key, value_that_calls([this] { pool_.recharge(300, 0); }), 0);
  }
  EXPECT_EQ(pool_.bytes(), 900U);
  EXPECT_EQ(views.access().by_key().begin()->first, 7);
}

TEST_F(Caches, ChargesThatNoEntryHoldsLeaveOtherCachesAQuarter) {
  pool_.recharge(0, 5000);
  for (int key = 1; key <= 10; ++key) one_.put(key, key, 100);
  EXPECT_EQ((std::vector{one_.get(8), one_.get(9), one_.get(10)}), (std::vector{0, 9, 10}));
}

TEST_F(Caches, AnEntryWithTooManyChargesIsNotKept) {
  one_.access().add(1, 10, {.charged_bytes = 900});
  EXPECT_EQ(one_.get(1), 0);
}

class WatchedHeap : public testing::Test {
 protected:
  static constexpr std::uint64_t kBudget = 1'600'000;
  static constexpr std::uint64_t kLimit = 1'000'000;

  WatchedHeap() { pool_.set_heap_watch(&watch_); }
  /// Adds an entry, at a time when a measurement is due.
  void add(int key, std::uint64_t counted_bytes, std::uint64_t real_bytes) {
    clock_.advance_ms(60'000);
    heap_ += real_bytes;
    cache_.put(key, value_that_calls([this, real_bytes] { heap_ -= real_bytes; }), counted_bytes);
  }
  std::size_t entries() { return cache_.access().by_key().size(); }

  ManualClock clock_;
  std::atomic<std::uint64_t> heap_{0};
  int measurements_ = 0;
  std::int64_t measuring_ms_ = 0;
  HeapWatch watch_{clock_,
                   [this] {
                     ++measurements_;
                     clock_.advance_ms(measuring_ms_);
                     return heap_.load();
                   },
                   kBudget};
  CachePool pool_{kBudget / 4};
  Cache<int, std::shared_ptr<void>> cache_{{.pool = &pool_}};
};

TEST_F(WatchedHeap, EntriesThatHoldMoreThanTheyCountAreEvicted) {
  for (int key = 0; key < 1000; ++key) {
    add(key, 10, 10'000);
    ASSERT_LE(heap_, kLimit);
  }
  EXPECT_GE(entries(), 50U);
  EXPECT_EQ(watch_.evictions(), 1000 - entries());
}

TEST_F(WatchedHeap, ASmallHeapLosesNoEntry) {
  for (int key = 0; key < 90; ++key) add(key, 10, 10'000);
  EXPECT_EQ(entries(), 90U);
  EXPECT_EQ(watch_.heap_bytes(), 900'000U);
}

TEST_F(WatchedHeap, TheMemoryOfStatementsEvictsNothing) {
  BuildMemory work("an index");
  ASSERT_TRUE(work.resize(500'000));
  heap_ = 500'000;
  for (int key = 0; key < 90; ++key) add(key, 10, 10'000);
  EXPECT_EQ(entries(), 90U);
}

TEST_F(WatchedHeap, EvictionsThatCannotHelpAreNotRepeated) {
  for (int key = 0; key < 10; ++key) add(key, 1000, 1000);
  heap_ += 2 * kBudget;
  for (int key = 10; key < 111; ++key) add(key, 1000, 1000);
  EXPECT_EQ(entries(), 100U);

  heap_ -= 2 * kBudget;
  for (int key = 111; key < 500; ++key) {
    add(key, 10, 10'000);
    ASSERT_LE(heap_, kLimit);
  }
}

TEST_F(WatchedHeap, AHeapJustBelowTheLimitLeavesRoomForEntries) {
  heap_ = kLimit - 1500;
  for (int key = 0; key < 102; ++key) add(key, 1000, 1000);
  EXPECT_EQ(entries(), 100U);
}

TEST_F(WatchedHeap, ASlowMeasurementIsRare) {
  measuring_ms_ = 10;
  for (int key = 0; key < 999; ++key) {
    cache_.put(key, nullptr, 1);
    clock_.advance_ms(1);
  }
  EXPECT_EQ(measurements_, 1);
  clock_.advance_ms(1);
  pool_.trim();
  EXPECT_EQ(measurements_, 2);
}

TEST_F(WatchedHeap, SeveralThreadsShareTheWatch) {
  std::vector<std::thread> threads(4);
  for (std::thread& thread : threads) {
    thread = std::thread([this] {
      for (int key = 0; key < 500; ++key) add(key, 10, 10'000);
    });
  }
  for (std::thread& thread : threads) thread.join();
  EXPECT_GT(watch_.evictions(), 0U);
  EXPECT_EQ(heap_, 10'000 * entries());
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
