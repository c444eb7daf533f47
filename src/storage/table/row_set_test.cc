// SPDX-License-Identifier: Apache-2.0
#include "storage/table/row_set.h"

#include <string>

#include <gtest/gtest.h>

namespace braid::table {
namespace {

constexpr TableId kOne{1};
constexpr TableId kTwo{2};

TEST(RowSet, HasWhatWasAddedAndNothingElse) {
  RowSet set(7);
  EXPECT_FALSE(set.contains(kOne, "a"));
  for (std::size_t i = 0; i < 5'000; ++i) {
    set.reserve(i + 1);
    EXPECT_TRUE(set.add(set.hash_of(kOne, "id" + std::to_string(i))));
  }
  EXPECT_EQ(set.size(), 5'000U);
  for (std::size_t i = 0; i < 5'000; ++i) {
    const std::string id = "id" + std::to_string(i);
    EXPECT_TRUE(set.contains(kOne, id));
    EXPECT_FALSE(set.contains(kTwo, id));
    EXPECT_FALSE(set.contains(kOne, id + "x"));
  }
}

TEST(RowSet, SecondOfARowIsTold) {
  RowSet set(7);
  set.reserve(3);
  EXPECT_TRUE(set.add(set.hash_of(kOne, "a")));
  EXPECT_TRUE(set.add(set.hash_of(kTwo, "a")));
  EXPECT_FALSE(set.add(set.hash_of(kOne, "a")));
  EXPECT_EQ(set.size(), 2U);
}

TEST(RowSet, HashesDependOnTheSeed) {
  EXPECT_FALSE(RowSet(1).hash_of(kOne, "a") == RowSet(2).hash_of(kOne, "a"));
}

}  // namespace
}  // namespace braid::table
