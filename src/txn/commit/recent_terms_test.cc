// SPDX-License-Identifier: Apache-2.0
#include "txn/commit/recent_terms.h"

#include <algorithm>
#include <map>
#include <random>

#include <gtest/gtest.h>

namespace braid::commit {
namespace {

// C2
TEST(RecentTerms, FullBucketsAndReusedPositionsNeverGiveAnEarlierWrite) {
  std::mt19937_64 random(1);  // NOLINT(bugprone-random-generator-seed): the test is repeatable
  RecentTerms terms;
  std::map<table::Term, Position> model;
  for (std::uint64_t i = 0; i < 5'000; ++i) {
    const table::Term term = random() & 0x1F00'0C41U;
    const Position position{i + (random() % 500)};
    terms.add({}, term, position);
    model[term] = std::max(model[term], position);
    const table::Term other = random() & 0x1F00'0C41U;
    ASSERT_TRUE(terms.last_write({}, other) >= model[other]) << i;
  }
}

TEST(RecentTerms, OtherTermsAndBranchesAreNotWritten) {
  RecentTerms terms;
  terms.add(BranchIncarnation{1}, 5, Position{9});
  EXPECT_EQ(terms.last_write(BranchIncarnation{1}, 5).value, 9U);
  EXPECT_EQ(terms.last_write(BranchIncarnation{1}, 5 + (1U << 20U)).value, 0U);
  EXPECT_EQ(terms.last_write(BranchIncarnation{2}, 5).value, 0U);
}

}  // namespace
}  // namespace braid::commit
