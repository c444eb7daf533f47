// SPDX-License-Identifier: Apache-2.0
#include "base/util/radix_sort.h"

#include <random>
#include <utility>

#include <gtest/gtest.h>

namespace braid::base {
namespace {

TEST(RadixSort, OrdersAsAStableSortWhateverBitsDiffer) {
  using Item = std::pair<std::uint64_t, std::size_t>;
  std::mt19937_64 random(1);  // NOLINT(bugprone-random-generator-seed): the test is repeatable
  for (const std::uint64_t mask : {~0ULL, 0ULL, 1ULL, 1ULL << 63U, 0x0F0F'0F0F'0F0F'0F0FULL,
                                   0xAAAA'0000'0000'0001ULL, 0x7FFULL}) {
    for (const std::size_t size : {0U, 1U, 24U, 25U, 5'000U}) {
      std::vector<Item> items;
      while (items.size() < size) items.emplace_back((random() & mask) ^ 0x3030U, items.size());
      std::vector<Item> expected = items;
      std::ranges::sort(expected);

      radix_sort(std::span(items), [](const Item& item) { return item.first; });

      EXPECT_EQ(items, expected) << mask << ' ' << size;
    }
  }
}

}  // namespace
}  // namespace braid::base
