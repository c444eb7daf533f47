// SPDX-License-Identifier: Apache-2.0
// Commits, verdicts and protections that race with the merge of a request.
#include <atomic>
#include <set>

#include "engine/review/requests_fixture.h"
#include "support/deadline.h"

namespace braid::graph_test {
namespace {

TEST_F(Requests, CommitDuringTheChecksThenNothingLands) {
  during_checks_ = [&] { EXPECT_GOOD(put("draft", "b", 3)); };
  EXPECT_EQ(approve_and_land(), "source_moved");
  EXPECT_EQ(count_of(graph_, "b"), std::nullopt);
}

TEST_F(Requests, ReviewChangesDuringTheChecksThenNothingLands) {
  during_checks_ = [&] { judge(Verdict::kWithdraw); };
  EXPECT_EQ(approve_and_land(), "approvals");
  during_checks_ = [&] { judge(Verdict::kReject); };
  EXPECT_EQ(approve_and_land(), "rejected");
  during_checks_ = [&] { EXPECT_GOOD(review::close(graph_, 1)); };
  EXPECT_EQ(approve_and_land(), "not_open");
  EXPECT_EQ(count_of(graph_, "b"), std::nullopt);
}

TEST_F(Requests, NewCheckDuringTheChecksThenItRunsToo) {
  rules_.checks.push_back({"no_b", "MATCH (i:Item {slug: 'b'}) RETURN i"});
  during_checks_ = [&] { EXPECT_GOOD(review::protect(graph_, rules_)); };
  EXPECT_EQ(approve_and_land(), "checks");
}

// Each request is within the budget of 10; both together are not.
TEST_F(Requests, OtherMergeDuringTheChecksThenTheyRunAgain) {
  const std::uint64_t other = propose("other", "c", 8);
  during_checks_ = [&] { EXPECT_EQ(approve_and_land(other), "ok"); };
  EXPECT_EQ(approve_and_land(), "checks");
}

// The reviewer approves only even counts. Two mergers try whatever the head is.
TEST_F(Requests, CommitsRaceWithApprovalsAndMergesThenOnlyApprovedCommitsLand) {  // C28
  constexpr int kMerges = 12;
  std::atomic<int> merges = 0;
  std::atomic<std::uint64_t> number = 1;
  std::atomic<int> reviews = 0;
  std::set<CommitId> approved;
  const Deadline deadline;
  const auto count_at = [&](const CommitId& commit) {
    const auto snapshot = graph_.read(ReadAt{"main", commit, {}});
    return count_in(snapshot->query(kCountOf, {{"slug", "b"}})).value_or(1);
  };
  const auto merger = [&] {
    const std::set<std::string> expected{"ok", "approvals", "source_moved", "not_open"};
    while (merges < kMerges && !HasFailure()) {
      const std::string outcome = land(number);
      EXPECT_TRUE(expected.contains(outcome) || outcome == "no_changes") << outcome;
      if (outcome == "ok") number = open("draft");
      if (outcome == "ok") ++merges;
      deadline.yield();
    }
  };
  const auto writer = [&] {
    for (int step = 1; merges < kMerges && !HasFailure(); ++step) {
      const int before = merges;
      EXPECT_GOOD(put("draft", "b", -step));
      EXPECT_EQ(reason_of(put("main", "b", 1)), "protected");
      // It leaves the others more or less time, and now and then as much as they need.
      const int until = reviews + (step % 5);
      while (merges == before && before < kMerges && !HasFailure() &&
             (step % 16 == 0 || reviews < until))
        deadline.yield();
    }
  };
  {
    const std::jthread threads[] = {std::jthread(merger), std::jthread(merger),
                                    std::jthread(writer)};
    for (; merges < kMerges && !HasFailure(); ++reviews) {
      const CommitId seen = head(number);
      if (count_at(seen) % 2 == 0 && review::give_verdict(graph_, number, Verdict::kApprove, seen))
        approved.insert(seen);
    }
  }

  std::vector<CommitInfo> landed = *graph_.log();
  landed.pop_back();  // from before the protection
  EXPECT_EQ(std::ssize(landed), merges);
  for (const CommitInfo& commit : landed) {
    ASSERT_EQ(commit.parents.size(), 2U);
    EXPECT_TRUE(approved.contains(commit.parents[1]));
    EXPECT_EQ(count_at(commit.id) % 2, 0);
  }
}

}  // namespace
}  // namespace braid::graph_test
