// SPDX-License-Identifier: Apache-2.0
#include "txn/commit/intent_change.h"

#include <algorithm>
#include <atomic>
#include <thread>

#include <gtest/gtest.h>

#include "base/util/coding.h"
#include "storage/state/registry.h"
#include "support/commit_fixture.h"
#include "support/deadline.h"
#include "support/signal_fixture.h"
#include "txn/commit/past_writes.h"

namespace braid::commit {
namespace {

using manifest::IntentPhase;

Ulid operation_of(std::uint8_t number) {
  Ulid operation;
  operation.bytes.fill(number);
  return operation;
}

IntentStep step_to(IntentPhase phase, std::uint64_t epoch = 1,
                   FoundWrite found = FoundWrite::owned) {
  return {operation_of(1), epoch, phase, found, {}};
}

/// The rows of an ordinary change in fragments, held by an intent.
PreparedChange staged(Bench& bench, const std::vector<table::RowWrite>& writes, std::string key) {
  PreparedChange change = bench.prepare(writes, std::move(key));
  const schema::Schema& schema = *table::test_schema();
  std::vector<table::Pin> pins;
  for (const table::TableChanges& changes : change.built.changes.tables) {
    std::vector<table::FragmentRow> rows;
    for (const table::RowChange& row : changes.rows)
      rows.push_back({row.row, row.previous, {}, {}});
    pins.push_back(bench.fragments.put(rows, *table::type_of(schema, changes.table),
                                       schema.edge_type(changes.table) != nullptr,
                                       {.batch_rows = 2, .with_previous = true}));
  }
  prepare_staged(change, std::move(pins), schema, bench.random);
  change.intent = IntentHolder{operation_of(1), 1};
  return change;
}

class StagedWrites : public testing::Test {
 protected:
  explicit StagedWrites(const SequencerOptions& options = {}) : bench_({}, options) {}

  Result<Outcome> arm(const MutationBatch& batch, std::uint8_t operation = 1) {
    return bench_.sequencer->take_step(arm_request(operation_of(operation), batch, bench_.random));
  }
  Result<Outcome> confirm(const PreparedChange& change) {
    return bench_.sequencer->take_step(confirm_request(change, bench_.random));
  }
  Result<Outcome> move(IntentPhase from, const IntentStep& step) {
    return bench_.sequencer->take_step(move_request(step, from, bench_.random));
  }
  const manifest::Intent* intent() { return bench_.roots.get()->intents->find(operation_of(1)); }
  /// The state that the log makes is the one that committing made (C4).
  void expect_same_state_again() {
    ASSERT_TRUE(bench_.applier->drain().ok());
    const auto followed = bench_.replay();
    ASSERT_TRUE(followed.ok()) << to_string(followed.error());
    state::MemoryState again(test_graph());
    ASSERT_TRUE(
        again.apply(followed->writes, {bench_.log().tail().last, bench_.log().tail().hash}).ok());
    EXPECT_EQ(entries_of(again), entries_of(bench_.state()));
    EXPECT_EQ(followed->root->intents->all(), bench_.roots.get()->intents->all());
  }

  Bench bench_;
};

TEST(IntentStep, IsEncodedByteByByte) {
  IntentStep step = step_to(IntentPhase::rolling_back, 3, FoundWrite::partial);
  step.reason = "busy";
  const std::string bytes = encode(step);
  EXPECT_EQ(base::hex(bytes),
            "01010101010101010101010101010101"
            "0300000000000000"  // epoch
            "03"                // rolling back
            "02"                // partial
            "0462757379");
  EXPECT_EQ(*decode_intent_step(bytes), step);
  for (const std::string& other :
       {std::string(), bytes + '\0', bytes.substr(1), encode(step_to(IntentPhase::published)),
        encode(step_to(IntentPhase{0})), encode(step_to(IntentPhase{6})),
        encode(step_to(IntentPhase::armed, 0)),
        encode(step_to(IntentPhase::armed, 1, FoundWrite{5}))}) {
    const auto decoded = decode_intent_step(other);
    ASSERT_FALSE(decoded.ok()) << base::hex(other);
    EXPECT_EQ(decoded.error().code(), ErrorCode::corrupt);
  }
}

TEST(ConfirmedChange, IsEncodedByteByByte) {
  ConfirmedChange change;
  change.commit = CommitId{operation_of(2)};
  change.token = {Position{6}, BranchIncarnation{1}, std::nullopt, Position{1}};
  change.if_commit = CommitId{operation_of(3)};
  change.key_is_callers = true;
  change.counts.nodes_inserted = 5;
  change.tables = {{TableId{1}, 5, 0, 0}};
  change.footprint.tables = {TableId{2}};
  change.footprint.keys = {state::row_version_prefix(TableId{1}, BranchIncarnation{1}, "a")};
  const std::string bytes = encode(change);
  EXPECT_EQ(base::hex(bytes),
            "02020202020202020202020202020202"
            "0600000000000000"  // based on
            "0100000000000000"  // branch
            "0100000000000000"  // catalog
            "00"                // no head
            "0103030303030303030303030303030303"
            "01"            // the key is the client's
            "050000000000"  // counts
            "0101050000"    // one table
            "0102"          // one table was read
            "0114720000000000000001000000000000000161"
            "0001");
  const auto decoded = decode_confirmed(bytes);
  ASSERT_TRUE(decoded.ok()) << to_string(decoded.error());
  EXPECT_EQ(encode(*decoded), bytes);
  EXPECT_EQ(decoded->footprint.keys, change.footprint.keys);
  EXPECT_EQ(decoded->if_commit, change.if_commit);
  for (std::size_t size = 0; size < bytes.size(); ++size) {
    EXPECT_FALSE(decode_confirmed(bytes.substr(0, size)).ok()) << size;
  }
  for (const char* const tail : {"\x03", "\x01\x01"}) {
    EXPECT_FALSE(decode_confirmed(bytes + tail).ok());
  }
  EXPECT_FALSE(decode_confirmed(bytes + '\0').ok());

  for (const auto& [reliance, last] :
       {std::pair{Reliance::kOwnRows, '\x01'}, {Reliance::kOwnAndPresentRows, '\x02'}}) {
    change.reliance = reliance;
    EXPECT_EQ(encode(change), bytes + last);
    EXPECT_EQ(decode_confirmed(bytes + last)->reliance, reliance);
  }
}

// C2: what is left out of the record still counts.
TEST(ConfirmedChange, WithTooManyKeysNamesTheirTables) {
  Bench bench;
  PreparedChange change = bench.prepare({aged("a", 1), edge("Knows", "a", "a")});
  change.built.footprint.keys.push_back(state::row_version_prefix(
      kPerson, BranchIncarnation{1}, std::string(kConfirmedKeysBytesMax, 'x')));
  const ConfirmedChange confirmed = confirmed_of(change);

  EXPECT_TRUE(confirmed.footprint.keys.empty());
  const auto& tables = confirmed.footprint.tables;
  EXPECT_NE(std::find(tables.begin(), tables.end(), kPerson), tables.end());
}

// C2: what a predicate asks cannot be written down.
TEST(ConfirmedChange, NamesTheTablesOfItsPredicates) {
  Bench bench;
  PreparedChange change = bench.prepare({aged("a", 1)});
  change.built.footprint.predicates.push_back({TableId{77}, [](auto) { return false; }});
  const ConfirmedChange confirmed = confirmed_of(change);

  EXPECT_TRUE(confirmed.footprint.predicates.empty());
  EXPECT_EQ(confirmed.footprint.tables, std::vector{TableId{77}});
  EXPECT_EQ(confirmed.footprint.keys, change.built.footprint.keys);
}

// C13
TEST_F(StagedWrites, ReserveTheirKeyUntilTheyEnd) {
  PreparedChange change = staged(bench_, {aged("a", 1)}, "k");
  ASSERT_TRUE(arm(change.batch).ok());

  const auto other = bench_.commit(bench_.prepare({aged("b", 2)}, "k"));
  EXPECT_EQ(code_of(other), "busy");
  ASSERT_NE(other.error().detail("operation_id"), nullptr);
  EXPECT_EQ(*other.error().detail("operation_id"), operation_of(1).to_string());
  EXPECT_EQ(code_of(arm(change.batch, 2)), "busy");
  PreparedChange stranger = bench_.prepare({aged("b", 2)}, "k");
  stranger.batch.request_digest = base::sha256("another request");
  EXPECT_EQ(code_of(bench_.commit(std::move(stranger))), "idempotency_conflict");
  EXPECT_TRUE(bench_.load({aged("c", 3)}, "other").ok());

  ASSERT_TRUE(bench_.commit(std::move(change)).ok());
  EXPECT_EQ(intent(), nullptr);
  const auto again = bench_.commit(bench_.prepare({aged("b", 2)}, "k"));
  ASSERT_TRUE(again.ok());
  EXPECT_TRUE(again->replayed);
  EXPECT_EQ(bench_.persons(), "a=1 c=3");
  expect_same_state_again();
}

TEST_F(StagedWrites, OfAKeyThatWasUsedAreNotArmedButAnswered) {
  ASSERT_TRUE(bench_.load({aged("a", 1)}, "k").ok());
  const auto answered = arm(batch_with_key("k"));
  ASSERT_TRUE(answered.ok());
  EXPECT_TRUE(answered->replayed);
  EXPECT_TRUE(bench_.roots.get()->intents->empty());
}

// C4, M6
TEST_F(StagedWrites, LeaveInTheStateWhatTheLogMakes) {
  const PreparedChange change = staged(bench_, {aged("a", 1)}, "k");
  ASSERT_TRUE(arm(change.batch).ok());
  expect_same_state_again();
  ASSERT_TRUE(confirm(change).ok());
  EXPECT_EQ(intent()->phase, IntentPhase::confirmed);
  expect_same_state_again();
  ASSERT_TRUE(
      move(IntentPhase::confirmed, step_to(IntentPhase::rolling_back, 2, FoundWrite::confirmed))
          .ok());
  expect_same_state_again();
  ASSERT_TRUE(
      move(IntentPhase::rolling_back, step_to(IntentPhase::rolled_back, 3, FoundWrite::confirmed))
          .ok());
  EXPECT_EQ(intent(), nullptr);
  expect_same_state_again();
}

// M6
TEST_F(StagedWrites, ThatAreRolledBackAreNeverPublished) {
  PreparedChange change = staged(bench_, {aged("a", 1)}, "k");
  ASSERT_TRUE(arm(change.batch).ok());
  ASSERT_TRUE(move(IntentPhase::armed, step_to(IntentPhase::rolling_back)).ok());

  EXPECT_EQ(code_of(confirm(change)), "fenced");
  EXPECT_EQ(code_of(move(IntentPhase::rolling_back, step_to(IntentPhase::confirmed))), "fenced");
  EXPECT_EQ(code_of(bench_.commit(std::move(change))), "fenced");
  EXPECT_EQ(bench_.persons(), "");
  // Its key is free meanwhile.
  EXPECT_TRUE(bench_.load({aged("b", 2)}, "k").ok());
}

// C13: an owner that wakes up late.
TEST_F(StagedWrites, ThatWereTakenOverRefuseTheirFirstOwner) {
  PreparedChange change = staged(bench_, {aged("a", 1)}, "k");
  ASSERT_TRUE(arm(change.batch).ok());
  ASSERT_TRUE(confirm(change).ok());
  const IntentStep taken = step_to(IntentPhase::confirmed, 2, FoundWrite::confirmed);
  ASSERT_TRUE(move(IntentPhase::confirmed, taken).ok());

  EXPECT_EQ(code_of(move(IntentPhase::confirmed, taken)), "fenced");  // one takes it over
  EXPECT_EQ(code_of(move(IntentPhase::confirmed, step_to(IntentPhase::rolling_back))), "fenced");
  EXPECT_EQ(code_of(bench_.commit(std::move(change))), "fenced");
  EXPECT_EQ(bench_.persons(), "");
}

TEST_F(StagedWrites, AreReadBackFromWhatTheyWereConfirmedWith) {
  const PreparedChange change = staged(bench_, {aged("a", 1), aged("b", 2)}, "k");
  ASSERT_TRUE(arm(change.batch).ok());
  ASSERT_TRUE(confirm(change).ok());
  ASSERT_TRUE(
      move(IntentPhase::confirmed, step_to(IntentPhase::confirmed, 2, FoundWrite::confirmed)).ok());

  auto read = read_confirmed(bench_.log(), *intent(), *table::test_schema(), bench_.random);
  ASSERT_TRUE(read.ok()) << to_string(read.error());
  EXPECT_EQ(read->batch, change.batch);
  EXPECT_EQ(read->pins, change.pins);
  // Armed and confirmed since, and nothing of its footprint.
  EXPECT_EQ(*touched_since(*read, bench_.log(), *bench_.roots.get(), bench_.fragments), "");
  read->token.based_on = bench_.roots.get()->position;
  read->intent = IntentHolder{operation_of(1), 2};
  const auto outcome = bench_.commit(*std::move(read));
  ASSERT_TRUE(outcome.ok()) << to_string(outcome.error());
  EXPECT_EQ(outcome->receipt.commit, change.commit_id);
  EXPECT_EQ(outcome->receipt.counts.nodes_inserted, 2U);
  EXPECT_EQ(bench_.persons(), "a=1 b=2");
  expect_same_state_again();
}

// C2
TEST_F(StagedWrites, AreTouchedByWhatOthersWroteToTheirRows) {
  const PreparedChange change = staged(bench_, {aged("a", 1), aged("b", 2)}, "k");
  const auto touched = [&] {
    return *touched_since(change, bench_.log(), *bench_.roots.get(), bench_.fragments);
  };
  ASSERT_TRUE(bench_.load({aged("c", 3)}).ok());
  EXPECT_EQ(touched(), "");
  PreparedChange other = staged(bench_, {aged("d", 4)}, "other");
  other.intent.reset();
  ASSERT_TRUE(bench_.commit(std::move(other)).ok());
  EXPECT_EQ(touched(), "");
  PreparedChange same_row = staged(bench_, {aged("b", 5)}, "same row");
  same_row.intent.reset();
  ASSERT_TRUE(bench_.commit(std::move(same_row)).ok());
  EXPECT_NE(touched(), "");
}

class AdmittedWrites : public StagedWrites {
 protected:
  AdmittedWrites() : StagedWrites({.queue_batches_max = 1, .state_lag_records_max = 2}) {
    EXPECT_EQ(code_of(arm(change_.batch)), "ok");
    EXPECT_TRUE(bench_.applier->drain().ok());
  }
  /// Takes the step while one other waits, where no more may; `let_on` ends their waiting. Gives
  /// what that other one hears.
  std::string expect_to_wait(const std::function<Result<Outcome>()>& step,
                             const std::function<void()>& let_on) {
    std::string heard;
    std::thread other([&] { heard = code_of(bench_.load({aged("a", 1)})); });
    spin_while([&] { return bench_.sequencer->waiting() < 1; });
    EXPECT_EQ(code_of(bench_.load({aged("a", 2)})), "busy");
    std::atomic<bool> is_answered{false};
    std::thread admitted([&] {
      EXPECT_NE(code_of(step()), "busy");
      is_answered = true;
    });
    spin_while([&] { return bench_.sequencer->waiting() < 2 && !is_answered; });
    let_on();
    other.join();
    admitted.join();
    return heard;
  }
  void expect_to_wait_in_a_full_line(const std::function<Result<Outcome>()>& step) {
    env::HeldAt held(bench_.failpoints, env::Failpoint::commit_before_append);
    std::thread leader([&] { EXPECT_EQ(code_of(bench_.load({aged("z", 1)})), "ok"); });
    held.wait();
    EXPECT_EQ(expect_to_wait(step, [&] { held.let_go_on(); }), "ok");
    leader.join();
  }

  PreparedChange change_ = staged(bench_, {aged("b", 1)}, "k");
};

TEST_F(AdmittedWrites, AreFinishedHoweverFarTheStateLags) {
  for (std::int32_t i = 0; i < 3; ++i) ASSERT_TRUE(bench_.load({aged("a", i)}).ok());
  EXPECT_EQ(code_of(arm(batch_with_key("new"), 2)), "busy");

  EXPECT_EQ(code_of(confirm(change_)), "ok");
  EXPECT_EQ(code_of(bench_.commit(std::move(change_))), "ok");
}

TEST_F(AdmittedWrites, AreConfirmedInAFullLine) {
  expect_to_wait_in_a_full_line([&] { return confirm(change_); });
  EXPECT_EQ(intent()->phase, IntentPhase::confirmed);
}

TEST_F(AdmittedWrites, ArePublishedInAFullLine) {
  expect_to_wait_in_a_full_line([&] { return bench_.commit(std::move(change_)); });
  EXPECT_EQ(bench_.persons(), "a=1 b=1 z=1");
}

TEST_F(AdmittedWrites, WaitAtACrowdedBarrier) {
  auto barrier = bench_.sequencer->hold(bench_.prepare({aged("a", 9), aged("b", 9)}, "owner"));
  const std::string other =
      expect_to_wait([&] { return bench_.commit(std::move(change_)); }, [&] { barrier.reset(); });
  // Behind the barrier is the line, whose one place the admitted write may have by then.
  EXPECT_EQ(bench_.persons(), other == "busy" ? "b=1" : "a=1 b=1");
}

class WritesAtALastingBarrier : public StagedWrites {
 protected:
  WritesAtALastingBarrier() : StagedWrites({.barrier_wait_ns = 1}) {
    EXPECT_EQ(code_of(arm(change_.batch)), "ok");
    EXPECT_EQ(code_of(confirm(change_)), "ok");
  }

  PreparedChange change_ = staged(bench_, {aged("b", 1)}, "k");
  std::unique_ptr<Sequencer::Barrier> barrier_ =
      bench_.sequencer->hold(bench_.prepare({aged("b", 9)}, "owner"));
};

// Their files may have taken minutes.
TEST_F(WritesAtALastingBarrier, OfALivingOwnerWaitItOut) {
  std::string heard;
  std::atomic<bool> is_answered{false};
  std::thread owner([&] {
    heard = code_of(bench_.commit(std::move(change_)));
    is_answered = true;
  });
  const Deadline deadline;
  for (int seen = 0; seen < 100 && !is_answered; deadline.yield()) {
    seen += bench_.sequencer->waiting() == 1;
  }
  barrier_.reset();
  owner.join();

  EXPECT_EQ(heard, "ok");
}

// Whoever closes the graph would wait with them.
TEST_F(WritesAtALastingBarrier, ThatWereTakenOverComeAgainLater) {
  change_.intent->epoch = 2;

  EXPECT_EQ(bench_.sequencer->hold(change_), nullptr);
  EXPECT_EQ(code_of(bench_.commit(std::move(change_))), "busy");
  EXPECT_EQ(intent()->phase, IntentPhase::confirmed);
}

TEST_F(StagedWrites, OfRecordsThatDoNotFollowAreCorrupt) {
  const PreparedChange change = staged(bench_, {aged("a", 1)}, "k");
  ASSERT_TRUE(arm(change.batch).ok());
  ASSERT_TRUE(confirm(change).ok());
  const auto good = bench_.records();
  ASSERT_EQ(good.size(), 3U);
  const auto replayed = [&](const std::vector<log::Record>& records) {
    Replay replay(test_graph(), {}, bench_.fragments);
    std::vector<state::StateWrite> writes;
    for (const log::Record& record : records) {
      if (Status applied = replay.apply(record, writes); !applied) return code_of(applied);
    }
    return std::string("ok");
  };
  EXPECT_EQ(replayed(good), "ok");
  EXPECT_EQ(replayed({good[1]}), "corrupt");                    // before its graph
  EXPECT_EQ(replayed({good[0], good[2]}), "corrupt");           // not armed
  EXPECT_EQ(replayed({good[0], good[1], good[1]}), "corrupt");  // armed twice
  EXPECT_EQ(replayed({good[0], good[1], good[2], good[2]}), "corrupt");
  log::Record bare = good[2];  // confirmed without a change
  bare.type = state::number_of(state::RecordType::intent_moved);
  bare.sections.resize(1);
  EXPECT_EQ(replayed({good[0], good[1], bare}), "corrupt");
}

}  // namespace
}  // namespace braid::commit
