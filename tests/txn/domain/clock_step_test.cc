// SPDX-License-Identifier: Apache-2.0
// The wall clock steps while a graph is open, as in a server.
#include "braid/broker.h"
#include "braid/caller.h"
#include "braid/work.h"
#include "txn/domain/simulated_graph.h"
#include "txn/write/nonce_ledger.h"

namespace braid::graph_test {
namespace {

class ClockStep : public testing::Test {
 protected:
  static constexpr std::int64_t kMinuteMs = 60'000;
  static constexpr std::int64_t kDayMs = kMinuteMs * 60 * 24;

  void step(std::int64_t by_ms) { g_.machine.clock.set_ms(g_.machine.clock.now_ms() + by_ms); }
  void pass(std::int64_t duration_ms) { g_.machine.clock.advance_ms(duration_ms); }
  work::Claim claim() { return *queues_.claim({"q", 4096, 10 * kMinuteMs}); }
  bool is_readable(const Receipt& receipt) {
    ReadAt at;
    at.commit = receipt.commit;
    return g_.graph.read(at).ok();
  }
  Status clean_up(std::int64_t older_than_ms) {
    CleanupOptions options;
    options.older_than_ms = older_than_ms;
    BRAID_TRY(g_.graph.cleanup(options));
    return Unit{};
  }

  SimulatedGraph g_;
  work::Queues queues_{g_.graph};
};

TEST_F(ClockStep, AheadAndBackThenWritesGoOnAndALeaseEndsOnTime) {
  ASSERT_GOOD(queues_.submit({"q", "p"}));
  step(300 * kDayMs);
  const work::Ticket first = claim().ticket;
  step(-300 * kDayMs);
  EXPECT_EQ(claim().outcome, work::Claim::Outcome::kEmpty);
  pass((10 * kMinuteMs) - 1);
  EXPECT_EQ(claim().outcome, work::Claim::Outcome::kEmpty);
  pass(1);
  const work::Ticket second = claim().ticket;
  EXPECT_EQ(second.id, first.id);
  EXPECT_EQ(code_of(queues_.finish(first)), ErrorCode::stale_fence);
  EXPECT_GOOD(queues_.finish(second));
  EXPECT_EQ(findings_of(g_.graph.verify()), "");
}

TEST_F(ClockStep, AheadAndBackThenAStoredNonceIsStillRefused) {
  const RequestNonce used{std::string(32, 'a'), g_.machine.clock.now_ms() + kMinuteMs};
  const auto caller = std::make_shared<Caller>();
  caller->nonce = used;
  ASSERT_GOOD(g_.graph.as(caller)->load(rows_of(item("a", 1))));
  write::NonceLedger reopened((*g_.core->writer())->store());
  ASSERT_EQ(code_of(reopened.check(used)), ErrorCode::unauthenticated);
  step(kDayMs);
  ASSERT_GOOD(reopened.check({std::string(32, 'b'), used.expires_ms + kDayMs}));
  step(-kDayMs);
  EXPECT_EQ(code_of(reopened.check(used)), ErrorCode::unauthenticated);
}

TEST_F(ClockStep, AheadThenRetentionCountsOnlyTheTimeThatHasPassed) {
  const Receipt first = *g_.graph.load(rows_of(item("a", 1)));
  ASSERT_GOOD(g_.graph.load(rows_of(item("b", 2))));
  step(kDayMs / 2);
  ASSERT_GOOD(clean_up(60 * kMinuteMs));
  EXPECT_TRUE(is_readable(first));
  pass(60 * kMinuteMs);
  ASSERT_GOOD(clean_up(60 * kMinuteMs));
  EXPECT_FALSE(is_readable(first));
}

TEST_F(ClockStep, AheadThenTheBranchOfALiveAttemptStays) {
  ASSERT_GOOD(queues_.submit({"q", "p"}));
  ASSERT_GOOD(queues_.create_branch(claim().ticket));
  step(kDayMs / 2);
  ASSERT_GOOD(queues_.remove_dead_branches());
  EXPECT_EQ(g_.graph.branches()->size(), 2U);
}

TEST_F(ClockStep, BackThenDelaysBehindManyOthersAreCorrected) {
  work::NewItem waiting{"q", "p"};
  waiting.delay_ms = 120 * kMinuteMs;
  ASSERT_GOOD(g_.commit(work::submit_request(std::vector(250, waiting))));
  step(kDayMs / 2);
  waiting.delay_ms = kMinuteMs;
  ASSERT_GOOD(g_.commit(work::submit_request(std::vector(150, waiting))));
  step(-kDayMs / 2);
  EXPECT_EQ(claim().outcome, work::Claim::Outcome::kEmpty);
  const Position checked = g_.core->log().tail().last;
  EXPECT_EQ(claim().outcome, work::Claim::Outcome::kEmpty);
  EXPECT_EQ(g_.core->log().tail().last, checked);
  pass(kMinuteMs);
  int claimed = 0;
  while (claim().outcome == work::Claim::Outcome::kClaimed) ++claimed;
  EXPECT_EQ(claimed, 150);
}

TEST_F(ClockStep, BackThenALongBacklogArrivesInOrder) {
  const broker::Queue queue{"q"};
  std::uint64_t published = 0;
  const auto publish = [&](int count) {
    Transaction batch;
    for (int i = 0; i < count; ++i)
      batch.operations.push_back(broker::publish(queue, std::to_string(++published)));
    pass(1);
    EXPECT_GOOD(g_.graph.commit(batch));
  };
  publish(5);
  step(kDayMs / 2);
  for (int i = 0; i < 55; ++i) publish(20);
  step(-kDayMs / 2);
  publish(5);
  std::uint64_t consumed = 0;
  for (int i = 0; i < 2; ++i) {
    const Receipt receipt = *g_.commit(broker::consume(queue, {broker::kMessagesMax}));
    for (const broker::Message& message : broker::messages_of(receipt))
      ASSERT_EQ(message.body, std::to_string(++consumed));
  }
  EXPECT_EQ(consumed, 1'110U);
}

}  // namespace
}  // namespace braid::graph_test
