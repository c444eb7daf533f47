// SPDX-License-Identifier: Apache-2.0
#include "storage/table/row_map.h"

#include <map>
#include <random>
#include <set>

#include <gtest/gtest.h>

#include "base/env/cache_pool.h"

namespace braid::table {
namespace {

TEST(RowMap, EachCopyKeepsItsOwnValues) {
  std::mt19937 random(1);  // NOLINT(bugprone-random-generator-seed): the test is repeatable
  std::vector<RowMap<int>> maps{RowMap<int>(100)};
  std::vector<std::map<std::uint32_t, int>> models(1);
  std::set<std::uint32_t> rows;
  for (int value = 1; value <= 100; ++value) {
    const std::size_t parent = maps.size() - 1 - random() % std::min<std::size_t>(3, maps.size());
    maps.push_back(maps[parent]);
    models.push_back(models[parent]);
    for (int i = 0; i < 2; ++i) {
      const auto row = static_cast<std::uint32_t>(random() >> (random() % 32));
      maps.back().set(row, value);
      models.back()[row] = value;
      rows.insert(row);
    }
  }
  const auto expected = [&](std::size_t i, std::uint32_t row) {
    return models[i].contains(row) ? models[i].at(row) : 0;
  };
  for (std::size_t i = 0; i < maps.size(); ++i) {
    const std::size_t other = random() % maps.size();
    std::vector<std::uint32_t> different;
    for (const std::uint32_t row : rows) {
      ASSERT_EQ(maps[i][row], expected(i, row));
      const auto next = models[i].lower_bound(row);
      ASSERT_EQ(maps[i].next(row, UINT32_MAX), next == models[i].end() ? UINT32_MAX : next->first);
      if (expected(i, row) != expected(other, row)) different.push_back(row);
    }
    ASSERT_EQ(maps[i].differences(maps[other]), different);
  }
}

TEST(RowMap, CopiesThatOutgrowTheirFilterKeepTheirValues) {
  RowMap<std::uint32_t> parent(1'000'000);
  parent.set(UINT32_MAX, 7);
  std::vector<RowMap<std::uint32_t>> copies(4, parent);
  for (std::uint32_t i = 0; i < 2000; ++i) copies[i % 4].set(i * 499, i + 1);
  for (std::uint32_t i = 0; i < 2000; ++i) {
    ASSERT_EQ(copies[i % 4][i * 499], i + 1);
    ASSERT_EQ(copies[(i + 1) % 4][i * 499] + parent[i * 499], 0U);
    ASSERT_EQ(copies[i % 4][UINT32_MAX], 7U);
  }
}

TEST(RowMap, ItsChargeFollowsItsContentsAndEndsWithIt) {
  const env::CachePool& pool = env::CachePool::of_process();
  const std::uint64_t before = pool.bytes();
  {
    RowMap<std::uint64_t> map(1'000'000);
    map.set(999'999, 1);
    EXPECT_GT(pool.bytes(), before);
    EXPECT_LT(pool.bytes(), before + 4096);
    for (std::uint32_t row = 0; row < 32'000; ++row) map.set(row, 1);
    EXPECT_GT(pool.bytes(), before + (32'000 * 8) + (1'000'000 / 8));
    const std::uint64_t of_one = pool.bytes();
    RowMap<std::uint64_t> copy = map;
    EXPECT_EQ(pool.bytes(), of_one);
    for (std::uint32_t row = 0; row < 32'000; row += 32) copy.set(row, 2);
    EXPECT_GT(pool.bytes(), of_one + (32'000 * 8));
  }
  EXPECT_EQ(pool.bytes(), before);
}

}  // namespace
}  // namespace braid::table
