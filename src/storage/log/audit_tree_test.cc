// SPDX-License-Identifier: Apache-2.0
#include "storage/log/audit_tree.h"

#include <string>

#include <gtest/gtest.h>

#include "base/util/coding.h"
#include "storage/log/memory_log.h"
#include "support/sim_time.h"

namespace braid::log {
namespace {

std::string root_of(const std::vector<std::string>& leaves) {
  TreeHasher hasher;
  for (const std::string& leaf : leaves) hasher.add(leaf);
  return base::hex_of(hasher.root());
}

// The leaves and roots with which Certificate Transparency tests its trees (RFC 6962).
TEST(TreeHasher, GivesThePublishedRoots) {
  const std::vector<std::string> leaves = {std::string(),
                                           std::string(1, '\0'),
                                           "\x10",
                                           std::string("\x20\x21"),
                                           std::string("\x30\x31"),
                                           "@ABC",
                                           "PQRSTUVW",
                                           std::string("`abcdefghijklmno")};
  const std::vector<std::string> roots = {
      "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855",
      "6e340b9cffb37a989ca544e6bb780a2c78901d3fb33738768511a30617afa01d",
      "fac54203e7cc696cf0dfcb42c92a1d9dbaf70ad9e621f4bd8d98662f00e3c125",
      "aeb6bcfe274b70a14fb067a5e5578264db0fa9b51af5e0ba159158f329e06e77",
      "d37ee418976dd95753c1c73862b9398fa2a2cf9b4ff0fdfe8b30cd95209614b7",
      "4e3bbb1f7b478dcfe71fb631631519a3bca12c9aefca1612bfce4c13a86264d4",
      "76e67dadbcdf1e10e1b74ddc608abd2f98dfb16fbce75277b5232a127f2087ef",
      "ddb89be403809e325750d3d263cd78929c2942b7942a34b77e122c9594a74c8c",
      "5dc9da79a70659a9ad559cb701ded9a2ab9d823aad2f4960cfe370eff4604328"};
  for (std::size_t size = 0; size < roots.size(); ++size) {
    EXPECT_EQ(root_of({leaves.begin(), leaves.begin() + static_cast<std::ptrdiff_t>(size)}),
              roots[size]);
  }
}

// The example of RFC 6962, 2.1.3: a tree of seven leaves.
TEST(RangesBeside, AreThePathsOfTheStandardsExample) {
  using Ranges = std::vector<LeafRange>;
  EXPECT_EQ(ranges_beside(0, 7), (Ranges{{1, 2}, {2, 4}, {4, 7}}));
  EXPECT_EQ(ranges_beside(3, 7), (Ranges{{2, 3}, {0, 2}, {4, 7}}));
  EXPECT_EQ(ranges_beside(4, 7), (Ranges{{5, 6}, {6, 7}, {0, 4}}));
  EXPECT_EQ(ranges_beside(6, 7), (Ranges{{4, 6}, {0, 4}}));
  EXPECT_EQ(ranges_beside(0, 1), Ranges{});
}

// The example of RFC 6962, 2.1.3, again: from trees of three, four and six leaves to that of seven.
// Where the standard leaves out the root of the earlier tree, it is there.
TEST(RangesAround, AreTheConsistencyProofsOfTheStandardsExample) {
  using Ranges = std::vector<LeafRange>;
  EXPECT_EQ(ranges_around(3, 7), (Ranges{{2, 3}, {3, 4}, {0, 2}, {4, 7}}));
  EXPECT_EQ(ranges_around(4, 7), (Ranges{{0, 4}, {4, 7}}));
  EXPECT_EQ(ranges_around(6, 7), (Ranges{{4, 6}, {6, 7}, {0, 4}}));
  EXPECT_EQ(ranges_around(7, 7), (Ranges{{0, 7}}));
}

class RootsOf : public testing::Test {
 protected:
  void append(std::size_t records) {
    std::vector<RecordDraft> group(records);
    ASSERT_EQ(log_.append(log_.tail().last.next(), group, 1).outcome, AppendOutcome::kDone);
  }
  env::ManualClock clock_;
  MemoryLog log_{GraphId{}, clock_};
};

// L15
TEST_F(RootsOf, RangesDoNotDependOnGroupsAndWhatCameLater) {
  append(3);
  const auto early = roots_of(log_, {{0, 3}, {1, 2}});
  append(1);
  append(4);
  const auto late = roots_of(log_, {{0, 3}, {1, 2}, {2, 2}});
  MemoryLog other{GraphId{}, clock_};
  for (int i = 0; i < 3; ++i) {
    ASSERT_EQ(other.append(other.tail().last.next(), std::vector<RecordDraft>(1), 1).outcome,
              AppendOutcome::kDone);
  }

  ASSERT_TRUE(early && late);
  EXPECT_EQ(early->at(0), late->at(0));
  EXPECT_EQ(early->at(1), late->at(1));
  EXPECT_EQ(late->at(2), base::sha256(""));
  EXPECT_EQ(roots_of(other, {{0, 3}})->at(0), early->at(0));
}

TEST_F(RootsOf, WhatWasTruncatedAreReclaimed) {
  append(1);
  append(1);
  append(1);
  ASSERT_TRUE(log_.truncate_below(Position{2}));

  const auto roots = roots_of(log_, {{0, 3}});

  ASSERT_FALSE(roots);
  EXPECT_EQ(roots.error().code(), ErrorCode::history_reclaimed);
}

}  // namespace
}  // namespace braid::log
