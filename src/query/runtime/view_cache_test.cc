// SPDX-License-Identifier: Apache-2.0
#include "query/runtime/view_cache.h"

#include <gtest/gtest.h>

namespace braid::exec {
namespace {

class ViewCacheTest : public testing::Test {
 protected:
  static constexpr std::size_t kMegabyte = 1'000'000;

  /// A view of one megabyte, all of it in `base` or, without one, in a base of its own.
  void add(std::uint64_t branch, std::uint64_t position, const void* base = nullptr) {
    const table::LineageStep step{BranchIncarnation{branch}, Position{position}};
    const auto view = std::make_shared<int>();
    cache_.add({}, {&step, 1},
               {view, {}, step.up_to, base == nullptr ? view.get() : base, kMegabyte}, {});
  }
  /// The position of the best view, or 0.
  std::uint64_t find(std::uint64_t branch, std::uint64_t position) {
    const table::LineageStep step{BranchIncarnation{branch}, Position{position}};
    return cache_.find({}, {}, {&step, 1}).shared.value;
  }

  ViewCache cache_{5 * kMegabyte + kMegabyte / 2};
};

TEST_F(ViewCacheTest, BeyondTheBudgetTheLeastRecentlyUsedBranchesGo) {
  for (std::uint64_t branch = 1; branch <= 20; ++branch) add(branch, 1);
  for (std::uint64_t branch = 1; branch <= 20; ++branch)
    EXPECT_EQ(find(branch, 1), branch >= 15 ? 1U : 0U) << branch;
}

TEST_F(ViewCacheTest, ASharedBaseCountsOnce) {
  for (std::uint64_t branch = 1; branch <= 100; ++branch) add(branch, 1, this);
  EXPECT_EQ(find(1, 1), 1U);
}

TEST_F(ViewCacheTest, PastCommitsDoNotEvictTheLatest) {
  add(1, 100, this);
  for (std::uint64_t position = 1; position <= 50; ++position) add(1, position, this);
  EXPECT_EQ(find(1, 101), 100U);
  EXPECT_EQ(find(1, 99), 50U);
  EXPECT_EQ(find(1, 10), 1U);  // the anchor
}

TEST_F(ViewCacheTest, ErasingABranchLeavesTheOthers) {
  for (std::uint64_t branch = 1; branch <= 3; ++branch) add(branch, 1);
  cache_.erase(BranchIncarnation{2});
  EXPECT_EQ(find(2, 1), 0U);
  EXPECT_EQ(find(1, 1) + find(3, 1), 2U);
}

}  // namespace
}  // namespace braid::exec
