// SPDX-License-Identifier: Apache-2.0
// The life of a merge request, and the reviews that allow its merge.
#include "engine/review/requests_fixture.h"

namespace braid::graph_test {
namespace {

TEST_F(Requests, ApprovedThenItMergesOnceAndKeepsItsReview) {  // C28
  EXPECT_EQ(reason_of(graph_.merge("draft")), "protected");
  EXPECT_EQ(land(), "approvals");
  EXPECT_EQ(judge(Verdict::kApprove, "author"), "own_request");
  EXPECT_EQ(judge(Verdict::kApprove), "ok");
  const CommitId approved = head();
  MergeOptions options = by("merger");
  options.key = "once";
  options.delete_source = true;

  ASSERT_GOOD(review::merge(graph_, 1, approved, options));

  const auto again = review::merge(graph_, 1, approved, options);
  ASSERT_GOOD(again);
  EXPECT_TRUE(again->receipt.value_or(Receipt{}).replayed);
  EXPECT_EQ(land(), "not_open");
  EXPECT_EQ(count_of(graph_, "b"), 2);
  const review::Request request = *review::get(graph_, 1);
  EXPECT_EQ(request.state, review::State::kMerged);
  EXPECT_EQ(request.merge_commit, graph_.read()->commit());
  ASSERT_EQ(request.reviews.size(), 1U);
  EXPECT_EQ(request.reviews[0].by.actor, "reviewer");
  EXPECT_TRUE(request.reviews[0].counts);
}

TEST_F(Requests, EachReviewerCountsOnceWithTheLastVerdict) {
  rules_.approvals = 2;
  ASSERT_GOOD(review::protect(graph_, rules_));
  judge(Verdict::kApprove);
  EXPECT_EQ(approve_and_land(), "approvals");
  judge(Verdict::kApprove, "second");
  judge(Verdict::kReject, "third");
  EXPECT_EQ(land(), "rejected");
  judge(Verdict::kWithdraw, "third");
  EXPECT_EQ(land(), "ok");
}

TEST_F(Requests, SourceMovesThenTheApprovalLapses) {
  const CommitId seen = head();
  judge(Verdict::kApprove);
  ASSERT_GOOD(put("draft", "b", 3));

  EXPECT_EQ(reason_of(review::merge(graph_, 1, seen)), "source_moved");
  EXPECT_EQ(reason_of(review::give_verdict(graph_, 1, Verdict::kApprove, seen)), "source_moved");
  EXPECT_EQ(land(), "approvals");
}

// The request 2 shows only `c`. After the request 1, it would also delete `b`.
TEST_F(Requests, MergeBaseMovesThenTheApprovalLapses) {
  ASSERT_GOOD(graph_.create_branch("stacked", {.from = "draft"}));
  ASSERT_GOOD(graph_.revert("draft", by("author", "stacked")));
  ASSERT_GOOD(put("stacked", "c", 1));
  judge(Verdict::kApprove, "reviewer", open("stacked"));
  const CommitId base = graph_.read()->commit();
  ASSERT_EQ(approve_and_land(), "ok");

  EXPECT_EQ(land(2), "approvals");
  EXPECT_EQ(reason_of(review::give_verdict(graph_, 2, Verdict::kApprove, head(2), {}, {}, base)),
            "base_moved");
}

TEST_F(Requests, SeveralMergeBasesThenTheTargetMustBeMergedFirst) {
  ASSERT_EQ(approve_and_land(propose("other", "c", 1)), "ok");
  ASSERT_EQ(approve_and_land(), "ok");
  ASSERT_GOOD(graph_.merge("other", by("author", "draft")));
  ASSERT_GOOD(put("draft", "d", 1));

  EXPECT_EQ(approve_and_land(open("draft")), "merge_bases");

  ASSERT_GOOD(graph_.merge("main", by("author", "draft")));
  EXPECT_EQ(approve_and_land(3), "ok");
}

TEST_F(Requests, ConflictThenNoStrategyResolvesIt) {
  ASSERT_EQ(approve_and_land(propose("other", "b", 5)), "ok");
  judge(Verdict::kApprove);
  MergeOptions theirs;
  theirs.strategy = MergeStrategy::kTheirs;

  EXPECT_EQ(review::merge(graph_, 1, head())->outcome, MergeResult::Outcome::kConflicts);
  EXPECT_EQ(code_of(review::merge(graph_, 1, head(), theirs)), ErrorCode::bad_request);
  EXPECT_EQ(review::check(graph_, 1)->blockers.at(0).reason, "conflicts");
  EXPECT_EQ(count_of(graph_, "b"), 5);
}

TEST_F(Requests, SourceIsCreatedAgainThenTheRequestStaysClosed) {
  EXPECT_EQ(code_of(review::open(graph_, {"draft", "main", "Twice"})), ErrorCode::already_exists);
  ASSERT_GOOD(graph_.delete_branch("draft"));
  ASSERT_EQ(propose("draft", "b", 2), 2U);

  EXPECT_EQ(land(), "not_open");
  EXPECT_EQ(review::list(graph_)->size(), 1U);
  EXPECT_EQ(review::list(graph_, {review::State::kClosed})->at(0).number, 1U);
}

TEST_F(Requests, FencedMergeThenReviewersNeedNoFence) {
  judge(Verdict::kApprove);
  MergeOptions fenced;
  fenced.fence = Fence{1, 1};
  ASSERT_GOOD(review::merge(graph_, 1, head(), fenced));

  EXPECT_GOOD(review::comment(graph_, 1, "Thanks"));
}

TEST_F(Requests, CommentIsDeletedThenItsVerdictStays) {
  ASSERT_GOOD(review::give_verdict(graph_, 1, Verdict::kReject, head(), "private"));
  ASSERT_GOOD(review::delete_comment(graph_, 1, 1));

  EXPECT_EQ(review::comments(graph_, 1)->at(0).text, "");
  EXPECT_EQ(approve_and_land(), "rejected");
}

TEST_F(Requests, RawOperationThenDenied) {
  const DomainRequest raw{"review", "unprotect", "protections", {{"branch"}, {"main"}}};

  EXPECT_EQ(code_of(graph_.commit({{raw}})), ErrorCode::denied);
  EXPECT_EQ(reason_of(put("main", "a", 2)), "protected");
}

}  // namespace
}  // namespace braid::graph_test
