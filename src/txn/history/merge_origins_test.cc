// SPDX-License-Identifier: Apache-2.0
#include "txn/history/merge_origins.h"

#include <random>

#include <gtest/gtest.h>

namespace braid::history {
namespace {

constexpr std::uint64_t kTopBit = std::uint64_t{1} << 63U;

TEST(MergeOrigins, TextFollowsTheDocumentedLayout) {
  const Origin merged{Position{4}, Position{9}};
  const Origin older{Position{2}, Position{}, false};
  const auto origins = MergeOrigins::build(
      {{{kTopBit, kTopBit}, merged}, {{0, 0}, merged}, {{0, 5}, merged}, {{kTopBit, 0}, older}});
  // Two origins; bit 0; the first; bit 64; the second; the first.
  EXPECT_EQ(origins.text(), "2 4 9 0 2 0 1 2 0 66 1 0 ");
}

TEST(MergeOrigins, EveryEntryIsFoundAfterStoring) {
  std::mt19937_64 random(1);  // NOLINT(bugprone-random-generator-seed): the test is repeatable
  for (const std::size_t count : {1U, 2U, 7U, 2'000U}) {
    std::vector<MergeOrigins::Entry> entries(count);
    for (MergeOrigins::Entry& entry : entries) {
      entry.key = {random() % 4 * 0x9E3779B97F4A7C15U, random()};
      entry.origin = {Position{1 + random() % 5}, Position{random() % 2}, random() % 2 == 0,
                      random() % 2 == 0};
    }
    const auto read = MergeOrigins::parse(MergeOrigins::build(entries).text());
    ASSERT_TRUE(read.ok());
    for (const MergeOrigins::Entry& entry : entries) EXPECT_EQ(read->find(entry.key), entry.origin);
  }
}

TEST(MergeOrigins, SizeDoesNotGrowWithRowsThatAgree) {
  std::vector<MergeOrigins::Entry> entries;
  for (std::uint64_t row = 0; row < 1'000; ++row) {
    entries.push_back({{0, row}, {Position{2}, Position{}}});
    entries.push_back({{kTopBit, row}, {Position{4}, Position{5}}});
  }
  EXPECT_EQ(MergeOrigins::build(entries).text(), "2 2 0 0 4 5 0 2 0 1 ");
}

TEST(MergeOrigins, DamagedTextIsCorrupt) {
  for (const char* const text :
       {"0 ", "1 4 9 0 ", "1 4 9 0 0", "1 4 9 0 0 0 ", "1 4 9 0 1 0 ", "1 4 9 0 129 0 0 ",
        "1 0 9 0 0 ", "1 4 9 4 0 ", "x", "18446744073709551615 4 9 0 0 "}) {
    const auto read = MergeOrigins::parse(text);
    ASSERT_FALSE(read.ok()) << text;
    EXPECT_EQ(read.error().code(), ErrorCode::corrupt);
  }
}

}  // namespace
}  // namespace braid::history
