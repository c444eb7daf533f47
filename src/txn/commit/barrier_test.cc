// SPDX-License-Identifier: Apache-2.0
// Nobody starves: the line, and the barrier behind which a change is prepared that others kept
// disturbing.
#include <atomic>
#include <thread>

#include <gtest/gtest.h>

#include "support/commit_fixture.h"
#include "support/deadline.h"
#include "support/signal_fixture.h"

namespace braid::commit {
namespace {

/// Another client, once it waits for something.
std::thread waiting_client(Bench& bench, std::string& answer, const table::RowWrite& row) {
  std::thread client([&bench, &answer, row] { answer = code_of(bench.load({row}, "other")); });
  spin_while([&] { return bench.sequencer->waiting() < 1; });
  return client;
}

TEST(Line, IsServedInOrderOfArrivalWhoeverWouldFitIntoAnEarlierGroup) {
  constexpr std::size_t kClients = 24;
  SequencerOptions options;
  options.group_bytes_max = 6'000;  // a handful of small changes, or one of many rows
  Bench bench({}, options);
  env::HeldAt held(bench.failpoints, env::Failpoint::commit_before_append);
  std::vector<std::thread> clients;
  for (std::size_t i = 0; i < kClients; ++i) {
    clients.emplace_back([&bench, i] {
      std::vector<table::RowWrite> rows;
      while (rows.size() < (i % 3 == 2 ? 300U : 1U)) {
        rows.push_back(aged(std::to_string(i * 1'000 + rows.size()), 1));
      }
      EXPECT_EQ(bench.load(rows, std::to_string(i))->receipt.version, Version{i + 1});
    });
    if (i == 0) held.wait();
    spin_while([&] { return bench.sequencer->waiting() < i; });
  }

  held.let_go_on();
  for (std::thread& client : clients) client.join();
}

// C14
TEST(Barrier, StopsWhoWritesTheSameRowsAndNobodyElse) {
  Bench bench;
  ASSERT_TRUE(bench.load({aged("a", 1)}).ok());
  PreparedChange owner = bench.prepare({aged("a", 2)}, "owner");
  auto barrier = bench.sequencer->hold(owner);
  std::string answer;
  std::thread other = waiting_client(bench, answer, aged("a", 3));

  EXPECT_EQ(code_of(bench.load({aged("b", 1)}, "elsewhere")), "ok");
  EXPECT_EQ(bench.persons(), "a=1 b=1");
  EXPECT_EQ(code_of(bench.commit(std::move(owner))), "ok");
  EXPECT_EQ(bench.persons(), "a=2 b=1");
  barrier.reset();
  other.join();
  EXPECT_EQ(answer, "ok");
  EXPECT_EQ(bench.persons(), "a=3 b=1");
}

// C14: who relied on a whole table is disturbed by any row of it.
TEST(Barrier, OfATableStopsWhoWritesToIt) {
  Bench bench;
  PreparedChange owner = bench.prepare({aged("a", 2)}, "owner");
  owner.built.footprint.tables.push_back(kPerson);
  auto barrier = bench.sequencer->hold(owner);
  std::string answer;
  std::thread other = waiting_client(bench, answer, aged("b", 3));

  EXPECT_EQ(bench.persons(), "");
  barrier.reset();
  other.join();
  EXPECT_EQ(answer, "ok");
}

TEST(Barrier, StandsOnceThoseInLineAreThrough) {
  Bench bench;
  const PreparedChange owner = bench.prepare({aged("a", 2)}, "owner");
  env::HeldAt held(bench.failpoints, env::Failpoint::commit_before_append);
  std::thread before([&] { EXPECT_EQ(code_of(bench.load({aged("a", 1)})), "ok"); });
  held.wait();
  std::string seen;
  std::thread holder([&] {
    const auto barrier = bench.sequencer->hold(owner);
    seen = bench.persons();
  });
  spin_while([&] { return bench.sequencer->waiting() < 1; });
  held.let_go_on();
  before.join();
  holder.join();

  EXPECT_EQ(seen, "a=1");
}

TEST(Barrier, WaitsForThoseInLineAlsoWhereNoMoreMayCome) {
  SequencerOptions options;
  options.queue_batches_max = 1;
  Bench bench({}, options);
  const PreparedChange owner = bench.prepare({aged("a", 2)}, "owner");
  env::HeldAt held(bench.failpoints, env::Failpoint::commit_before_append);
  std::thread first([&] { EXPECT_EQ(code_of(bench.load({aged("b", 1)})), "ok"); });
  held.wait();
  std::string answer;
  std::thread in_line = waiting_client(bench, answer, aged("a", 1));
  std::string seen;
  std::atomic<bool> is_through{false};
  std::thread holder([&] {
    const auto barrier = bench.sequencer->hold(owner);
    seen = bench.persons();
    is_through = true;
  });
  spin_while([&] { return bench.sequencer->waiting() < 2 && !is_through; });
  held.let_go_on();
  first.join();
  in_line.join();
  holder.join();

  EXPECT_EQ(answer, "ok");
  EXPECT_EQ(seen, "a=1 b=1");
}

// Those who wait for the owner take no place in line from it.
TEST(Barrier, LetsItsOwnerCommitHoweverManyWait) {
  SequencerOptions options;
  options.queue_batches_max = 1;
  Bench bench({}, options);
  PreparedChange owner = bench.prepare({aged("a", 2)}, "owner");
  auto barrier = bench.sequencer->hold(owner);
  std::string answer;
  std::thread other = waiting_client(bench, answer, aged("a", 3));

  EXPECT_EQ(code_of(bench.commit(std::move(owner))), "ok");
  barrier.reset();
  other.join();
  EXPECT_EQ(answer, "ok");
  EXPECT_EQ(bench.persons(), "a=3");
}

// C14
TEST(Barrier, ThatItsOwnerAsksForAgainStandsUntilTheFirstOneGoes) {
  Bench bench;
  const PreparedChange owner = bench.prepare({aged("a", 2)}, "owner");
  auto barrier = bench.sequencer->hold(owner);
  bench.sequencer->hold(owner).reset();
  std::string answer;
  std::thread other = waiting_client(bench, answer, aged("a", 3));

  EXPECT_EQ(bench.persons(), "");
  barrier.reset();
  other.join();
  EXPECT_EQ(answer, "ok");
}

TEST(Barrier, ThatStandsTooLongMakesWhoIsStoppedHearBusy) {
  Bench bench({}, {.barrier_wait_ns = 1});
  auto barrier = bench.sequencer->hold(bench.prepare({aged("a", 2)}, "owner"));

  EXPECT_EQ(code_of(bench.load({aged("a", 3)}, "other")), "busy");
  EXPECT_EQ(bench.persons(), "");
  barrier.reset();
  EXPECT_EQ(code_of(bench.load({aged("a", 3)}, "other")), "ok");
}

// C14
TEST(Barrier, OfAWholeBranchStopsAnyWriteToIt) {
  Bench bench({}, {.barrier_wait_ns = 1});
  const auto barrier =
      bench.sequencer->hold(bench.prepare({aged("a", 2)}, "owner"), {.is_whole_branch = true});

  EXPECT_EQ(code_of(bench.load({aged("b", 3)}, "other")), "busy");
}

// C14
TEST(Barrier, ThatComesLaterDoesNotOvertakeWhoWaits) {
  Bench bench;
  const PreparedChange later = bench.prepare({aged("a", 4)}, "later");
  auto barrier = bench.sequencer->hold(bench.prepare({aged("a", 2)}, "owner"));
  std::string answer;
  std::thread other = waiting_client(bench, answer, aged("a", 3));
  std::string seen;
  std::thread holder([&] {
    const auto next = bench.sequencer->hold(later);
    seen = bench.persons();
  });
  spin_while([&] { return bench.sequencer->waiting() < 2; });

  barrier.reset();
  other.join();
  holder.join();

  EXPECT_EQ(seen, "a=3");
}

// As a procedure that writes to the graph would wait for the statement that has called it.
TEST(Barrier, OfAStatementThatCallsOutKeepsNobodyForEver) {
  Bench bench({}, {.barrier_wait_ns = 1});
  const auto barrier =
      bench.sequencer->hold(bench.prepare({aged("a", 2)}, "owner"), {BarrierOwner::kCallsOut});

  EXPECT_EQ(bench.sequencer->hold(bench.prepare({aged("b", 2)}, "inner")), nullptr);
  EXPECT_EQ(code_of(bench.load({aged("a", 3)}, "inner")), "busy");
}

TEST(Barrier, KeepsNobodyWhenTheGraphIsClosed) {
  Bench bench;
  const auto barrier = bench.sequencer->hold(bench.prepare({aged("a", 2)}, "owner"));
  std::string answer;
  std::thread other = waiting_client(bench, answer, aged("a", 3));
  bench.sequencer->close();
  other.join();

  EXPECT_EQ(answer, "unavailable");
}

}  // namespace
}  // namespace braid::commit
