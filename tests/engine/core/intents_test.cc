// SPDX-License-Identifier: Apache-2.0
// Staged writes that do not come to their end: whoever opens the graph next publishes what was
// confirmed, without its input, and leaves nothing of the rest.
#include "base/env/file_system.h"
#include "braid/operations.h"
#include "storage/state/registry.h"
#include "support/staging_graph.h"
#include "txn/commit/intent_change.h"
#include "txn/write/intent_recovery.h"

namespace braid::graph_test {
namespace {

using env::Failpoint;
using manifest::IntentPhase;
using state::number_of;
using state::RecordType;

// The costs that docs/decisions/0013-intents.md promises.
TEST(Intents, CostARecordMoreAndOfLargeWritesTwo) {
  StagingGraph graph(Confirms::none);
  Position before = graph.last();
  ASSERT_GOOD(handle_of(*graph.core).load(rows_of(item("x", 1)), keyed("inline")));
  EXPECT_EQ(graph.types_after(before), (std::vector{number_of(RecordType::commit)}));

  before = graph.last();
  ASSERT_GOOD(graph.load("staged"));
  EXPECT_EQ(graph.types_after(before), (std::vector{number_of(RecordType::intent_armed),
                                                    number_of(RecordType::staged_commit)}));

  graph.open(Confirms::all);
  before = graph.last();
  ASSERT_GOOD(handle_of(*graph.core).load(rows_of(many_items(10, 15)), keyed("large")));
  EXPECT_EQ(graph.types_after(before), (std::vector{number_of(RecordType::intent_armed),
                                                    number_of(RecordType::intent_confirmed),
                                                    number_of(RecordType::staged_commit)}));
  EXPECT_TRUE(graph.intents().empty());
  EXPECT_EQ(findings_of(handle_of(*graph.core).verify()), "");
}

// G12
TEST(Intents, KilledBeforeTheyAreConfirmedLeaveNoFileBehind) {
  for (const Failpoint point : {Failpoint::staging_after_arm, Failpoint::staging_after_files}) {
    SCOPED_TRACE(name_of(point));
    StagingGraph graph(Confirms::all);
    graph.die_at(point);
    EXPECT_FALSE(graph.load("k").ok());
    graph.crash_and_open();
    ASSERT_EQ(graph.intents().size(), 1U);

    ASSERT_GOOD(graph.core->intents().end_all());
    EXPECT_TRUE(graph.intents().empty());
    EXPECT_EQ(graph.files(), std::vector<std::string>());
    EXPECT_EQ(findings_of(handle_of(*graph.core).verify()), "");
    const auto receipt = graph.load("k");
    ASSERT_GOOD(receipt);
    EXPECT_FALSE(receipt->replayed);
    EXPECT_EQ(count_of(*graph.core, "i000004"), 4);
  }
}

// G12: original commit, actor, key and time; nobody sends anything again.
TEST(Intents, KilledAfterTheyWereConfirmedArePublishedWithoutTheirInput) {
  StagingGraph graph(Confirms::all);
  graph.die_at(Failpoint::staging_after_confirm);
  const std::int64_t asked_ms = graph.machine.clock.now_ms();
  const auto answer = graph.load("k");
  EXPECT_EQ(code_of(answer), ErrorCode::outcome_unknown) << text_of(answer);  // G11
  graph.machine.clock.advance_ms(5'000);
  graph.crash_and_open();
  ASSERT_EQ(graph.intents().size(), 1U);
  EXPECT_EQ(graph.intents()[0].phase, IntentPhase::confirmed);

  ASSERT_GOOD(graph.core->intents().end_all());
  EXPECT_TRUE(graph.intents().empty());
  const auto commits = handle_of(*graph.core).log("main", 0);
  ASSERT_GOOD(commits);
  ASSERT_EQ(commits->size(), 2U);
  EXPECT_EQ(commits->front().key, "k");
  EXPECT_EQ(commits->front().actor, "tester");
  EXPECT_EQ(commits->front().authored_ms, asked_ms);
  EXPECT_GE(commits->front().committed_ms, asked_ms + 5'000);
  EXPECT_EQ(count_of(*graph.core, "i000004"), 4);
  EXPECT_EQ(findings_of(handle_of(*graph.core).verify()), "");
  const auto again = graph.load("k");
  ASSERT_GOOD(again);
  EXPECT_TRUE(again->replayed);
  EXPECT_EQ(again->commit, commits->front().id);
  EXPECT_EQ(again->nodes_inserted, 5U);
  EXPECT_EQ(again->edges_inserted, 1U);
}

TEST(Intents, OfTypesWithUniqueValuesArePublishedWithThese) {
  StagingGraph graph(Confirms::all, "node Item {\n  slug: String @key\n  count: I64 @unique\n}\n");
  graph.die_at(Failpoint::staging_after_confirm);
  EXPECT_FALSE(handle_of(*graph.core).load(rows_of(many_items(10, 15)), keyed("k")).ok());
  graph.crash_and_open();
  ASSERT_GOOD(graph.core->intents().end_all());

  EXPECT_EQ(count_of(*graph.core, "i000012"), 12);
  EXPECT_EQ(code_of(handle_of(*graph.core).load(rows_of(item("other", 12)), keyed("u"))),
            ErrorCode::constraint_violation);
  EXPECT_EQ(findings_of(handle_of(*graph.core).verify()), "");
}

// The committer's checks, also those that look at what came between.
TEST(Intents, ThatDoNotFitTheGraphAnyMoreAreRolledBack) {
  StagingGraph graph(Confirms::all);
  graph.die_after_confirming("k");
  // Nobody waits for recovery.
  ASSERT_GOOD(handle_of(*graph.core).load(rows_of(item("i000003", 99)), keyed("faster")));
  ASSERT_GOOD(graph.core->intents().end_all());

  EXPECT_TRUE(graph.intents().empty());
  EXPECT_EQ(graph.files(), std::vector<std::string>());
  EXPECT_EQ(count_of(*graph.core, "i000003"), 99);
  EXPECT_EQ(count_of(*graph.core, "i000004"), std::nullopt);
  EXPECT_EQ(findings_of(handle_of(*graph.core).verify()), "");
  EXPECT_EQ(code_of(graph.load("k")), ErrorCode::key_conflict);  // it runs, and is refused itself
}

TEST(Intents, ArePublishedBesideWhatOthersWroteElsewhere) {
  StagingGraph graph(Confirms::all);
  graph.die_after_confirming("k");
  ASSERT_GOOD(handle_of(*graph.core).load(rows_of(item("inline", 7)), keyed("a")));
  ASSERT_GOOD(handle_of(*graph.core).load(rows_of(many_items(50, 60)), keyed("b")));
  ASSERT_GOOD(graph.core->intents().end_all());

  EXPECT_EQ(count_of(*graph.core, "i000004"), 4);
  EXPECT_EQ(handle_of(*graph.core).log("main", 0)->size(), 4U);
  EXPECT_EQ(findings_of(handle_of(*graph.core).verify()), "");
}

// C2: what others wrote since cannot be told any more. The key must be free again all the same.
TEST(Intents, AreRolledBackWhereTheLogIsDamagedBehindThem) {
  StagingGraph graph(Confirms::all);
  graph.die_after_confirming("k");
  ASSERT_GOOD(handle_of(*graph.core).load(rows_of(item("damaged-record", 1)), keyed("other")));
  graph.damage_log_at("damaged-record");
  const Position before = graph.last();
  ASSERT_GOOD(graph.core->intents().end_all());

  EXPECT_TRUE(graph.intents().empty());
  EXPECT_EQ(graph.types_after(before), (std::vector{number_of(RecordType::intent_moved),
                                                    number_of(RecordType::intent_moved)}));
  ASSERT_GOOD(graph.load("k"));
}

TEST(Intents, WhoseConfirmationIsDamagedSaySoAndStayUntilItIsRestored) {
  StagingGraph graph(Confirms::all);
  graph.die_after_confirming("k");
  graph.damage_log_at(".arrow");

  EXPECT_EQ(code_of(graph.load("k")), ErrorCode::corrupt);
  const RecoveryInfo listed = handle_of(*graph.core).recoveries()->at(0);
  EXPECT_EQ(listed.key + " " + listed.state + " " + listed.reason, "k confirmed corrupt");
  EXPECT_TRUE(listed.file.ends_with(".seg")) << listed.file;
  ASSERT_GOOD(handle_of(*graph.core).load(rows_of(item("other", 1)), keyed("other")));

  graph.damage_log_at(",arrow");  // the same bit
  const auto again = graph.load("k");
  ASSERT_GOOD(again);
  EXPECT_TRUE(again->replayed);
}

TEST(Intents, WhoseFilesAreNotWhatWasConfirmedAreRolledBack) {
  for (const bool is_missing : {true, false}) {
    SCOPED_TRACE(is_missing);
    StagingGraph graph(Confirms::all);
    graph.die_at(Failpoint::staging_after_confirm);
    EXPECT_FALSE(graph.load("k").ok());
    graph.core.reset();
    graph.machine.files.crash(1, env::CrashMode::kLoseUnsynced);
    const std::string path = graph.files().front();
    if (is_missing) {
      ASSERT_GOOD(graph.machine.files.remove(path));
    } else {
      ASSERT_GOOD(graph.machine.files.flip_bit(path, 100, 3));
    }
    graph.open(Confirms::all);
    ASSERT_GOOD(graph.core->intents().end_all());

    EXPECT_TRUE(graph.intents().empty());
    EXPECT_EQ(graph.files(), std::vector<std::string>());
    EXPECT_EQ(count_of(*graph.core, "i000004"), std::nullopt);
    ASSERT_GOOD(graph.load("k"));
    EXPECT_EQ(findings_of(handle_of(*graph.core).verify()), "");
  }
}

// M6: rolling back is killed at each of its steps, again and again, and comes to its end.
TEST(Intents, WhoseRollingBackIsKilledAreRolledBackAllTheSame) {
  StagingGraph graph(Confirms::all);
  graph.die_after_confirming("k");
  graph.die_at(Failpoint::recovery_after_takeover);
  EXPECT_FALSE(graph.core->intents().end_all().ok());
  graph.crash_and_open();
  ASSERT_EQ(graph.intents().at(0).phase, IntentPhase::confirmed);
  ASSERT_GOOD(handle_of(*graph.core).load(rows_of(item("i000003", 99)), keyed("faster")));
  for (const Failpoint point : {Failpoint::rollback_after_begin, Failpoint::rollback_after_files,
                                Failpoint::rollback_after_files}) {
    SCOPED_TRACE(name_of(point));
    graph.die_at(point);
    EXPECT_FALSE(graph.core->intents().end_all().ok());
    graph.crash_and_open();
    ASSERT_EQ(graph.intents().size(), 1U);
    EXPECT_EQ(graph.intents()[0].phase, IntentPhase::rolling_back);
  }
  ASSERT_GOOD(graph.core->intents().end_all());
  EXPECT_TRUE(graph.intents().empty());
  EXPECT_EQ(graph.files(), std::vector<std::string>());
  EXPECT_EQ(findings_of(handle_of(*graph.core).verify()), "");
}

TEST(Intents, TakenOverAndKilledArePublishedByTheNextOne) {
  StagingGraph graph(Confirms::all);
  graph.die_after_confirming("k");
  graph.die_at(Failpoint::recovery_after_takeover);
  EXPECT_FALSE(graph.core->intents().end_all().ok());
  graph.crash_and_open();
  ASSERT_GOOD(graph.core->intents().end_all());

  EXPECT_EQ(count_of(*graph.core, "i000004"), 4);
  EXPECT_EQ(handle_of(*graph.core).log("main", 0)->size(), 2U);
}

// A record each time would fill the log.
TEST(Intents, ThatCannotBePublishedYetAreTakenOverOnce) {
  StagingGraph graph(Confirms::all);
  graph.die_after_confirming("k");
  graph.core->failpoints().arm(Failpoint::recovery_after_takeover, [] {
    return Status(Error(ErrorCode::no_space, "no commit has room"));
  });
  for (int attempt = 0; attempt < 3; ++attempt) {
    EXPECT_EQ(code_of(graph.core->intents().end_all()), ErrorCode::no_space);
    EXPECT_EQ(graph.intents().at(0).epoch, 2U);
  }
  graph.core->failpoints().disarm(Failpoint::recovery_after_takeover);
  ASSERT_GOOD(graph.core->intents().end_all());
  EXPECT_EQ(count_of(*graph.core, "i000004"), 4);
}

TEST(Intents, OfADeadOwnerAreEndedFirstForWhoHasTheirKey) {
  StagingGraph graph(Confirms::all);
  graph.die_after_confirming("k");
  const auto receipt = graph.load("k");

  ASSERT_GOOD(receipt);
  EXPECT_TRUE(receipt->replayed);
  EXPECT_EQ(receipt->nodes_inserted, 5U);
  EXPECT_EQ(handle_of(*graph.core).log("main", 0)->size(), 2U);
}

// C13
TEST(Intents, OfALivingOwnerSayBusyToWhoHasTheirKey) {
  StagingGraph graph(Confirms::all);
  std::vector<std::string> answers;
  graph.core->failpoints().arm(Failpoint::staging_after_files, [&] {
    for (const Result<Receipt>& answer :
         {graph.load("k"), handle_of(*graph.core).load(rows_of(item("a", 1)), keyed("k"))}) {
      const bool is_told = !answer && answer.error().detail("operation_id") != nullptr;
      answers.push_back(is_told ? std::string(name_of(answer.error().code())) : text_of(answer));
    }
    EXPECT_GOOD(handle_of(*graph.core).load(rows_of(item("b", 1)), keyed("other")));
    return Status(Unit{});
  });
  ASSERT_GOOD(graph.load("k"));

  EXPECT_EQ(answers, (std::vector<std::string>{"busy", "busy"}));
  EXPECT_EQ(count_of(*graph.core, "i000004"), 4);
}

// C8: between two attempts the key is free.
TEST(Intents, PreparedAgainAfterAnotherUsedTheirKeyGetItsReceipt) {
  const std::string rows = many_items(0, 5) + link("i000001", "first");
  const auto mutation =
      "query q() { insert Item { slug: \"a\", count: 1 } insert Item { slug: \"b\", count: 1 }"
      " insert Item { slug: \"c\", count: 1 } insert Link { from: \"a\", to: \"first\" } }";
  for (const bool is_load : {true, false}) {
    SCOPED_TRACE(is_load);
    StagingGraph graph(Confirms::none);
    const auto send = [&]() -> Result<Receipt> {
      if (is_load) return handle_of(*graph.core).load(rows_of(rows), keyed("k"));
      MutateOptions options;
      options.key = "k";
      return handle_of(*graph.core).mutate(mutation, {}, options);
    };
    env::Failpoints& failpoints = graph.core->failpoints();
    std::optional<Result<Receipt>> other;
    failpoints.arm(Failpoint::staging_after_files, [&] {
      failpoints.disarm(Failpoint::staging_after_files);
      // An edge relies only on the existence of its endpoint.
      EXPECT_GOOD(handle_of(*graph.core).apply({RemoveNode{{"first"}}}));
      return Status(Unit{});
    });
    failpoints.arm(Failpoint::rollback_after_files, [&] {
      failpoints.disarm(Failpoint::rollback_after_files);
      EXPECT_GOOD(
          handle_of(*graph.core).load(rows_of(item("first", 2)), keyed("touch", LoadMode::kMerge)));
      other = send();
      return Status(Unit{});
    });
    const auto answer = send();

    ASSERT_TRUE(other.has_value());
    ASSERT_GOOD(*other);
    ASSERT_GOOD(answer);
    EXPECT_TRUE(answer->replayed);
    EXPECT_EQ(answer->commit, (*other)->commit);
  }
}

// G11, live: the log fails when it is to be told that a confirmed write is refused.
TEST(Intents, ThatCannotBeRolledBackAreEndedLater) {
  StagingGraph graph(Confirms::all);
  graph.core->failpoints().arm(Failpoint::staging_after_confirm, [&] {
    graph.core->failpoints().arm(Failpoint::commit_before_append,
                                 [] { return Status(Error(ErrorCode::no_space, "full")); });
    return Status(Error(ErrorCode::no_space, "full"));
  });
  const auto answer = graph.load("k");
  EXPECT_EQ(code_of(answer), ErrorCode::outcome_unknown);
  EXPECT_EQ(code_of(graph.load("k")), ErrorCode::busy);
  graph.core->failpoints().disarm(Failpoint::staging_after_confirm);
  graph.core->failpoints().disarm(Failpoint::commit_before_append);

  graph.machine.clock.advance_ms(10'000);
  graph.machine.workers.run_due();
  EXPECT_TRUE(graph.intents().empty());
  EXPECT_EQ(count_of(*graph.core, "i000004"), 4);
  const auto again = graph.load("k");
  ASSERT_GOOD(again);
  EXPECT_TRUE(again->replayed);
}

// G12: recovery has looked at the log, then it fails while another's record is written.
TEST(Intents, LeftWhileOthersAreEndedKeepWhatIsPublished) {
  StagingGraph graph(Confirms::none);
  graph.die_at(Failpoint::staging_after_arm);
  EXPECT_FALSE(handle_of(*graph.core).load(rows_of(many_items(10, 15)), keyed("dead")).ok());
  graph.crash_and_open();
  env::Failpoints& failpoints = graph.core->failpoints();
  failpoints.arm(Failpoint::recovery_before_look, [&] {
    failpoints.disarm(Failpoint::recovery_before_look);
    failpoints.arm(Failpoint::staging_after_files, [&] {
      failpoints.arm(Failpoint::commit_after_append, [&] {
        graph.machine.files.fail({.path_part = "/log", .times = 100});
        return Status(Error(ErrorCode::io_error, "the log is gone"));
      });
      return Status(Unit{});
    });
    EXPECT_EQ(code_of(graph.load("k")), ErrorCode::outcome_unknown);
    failpoints.disarm(Failpoint::staging_after_files);
    failpoints.disarm(Failpoint::commit_after_append);
    graph.machine.files.clear_faults();
    return Status(Unit{});
  });
  static_cast<void>(graph.core->intents().end_all().ok());

  const auto again = graph.load("k");
  ASSERT_GOOD(again);
  EXPECT_TRUE(again->replayed);
  EXPECT_EQ(count_of(*graph.core, "i000004"), 4);
  EXPECT_EQ(findings_of(handle_of(*graph.core).verify()), "");
  ASSERT_GOOD(graph.core->intents().end_all());
  EXPECT_TRUE(graph.intents().empty());
}

// G12: whoever waits for a dead write to end may find that another has armed one with its key.
TEST(Intents, OfALivingOwnerAreLeftAloneByWhoWaitedForTheirKey) {
  StagingGraph graph(Confirms::none);
  graph.die_at(Failpoint::staging_after_arm);
  EXPECT_FALSE(graph.load("k").ok());
  graph.crash_and_open();
  const manifest::Intent dead = graph.intents().at(0);
  const auto record = log::read_one(graph.core->log(), dead.armed);
  ASSERT_GOOD(record);
  const auto batch = commit::decode_armed(*record, graph.core->graph());
  ASSERT_GOOD(batch);
  const auto gateway = graph.core->enter(write::Method::load, {});
  ASSERT_GOOD(gateway);
  env::Random& random = graph.machine.random;
  const Ulid living = env::make_ulid(graph.machine.clock, random);
  int looks = 0;
  graph.core->failpoints().arm(Failpoint::recovery_before_look, [&] {
    if (++looks != 2) return Status(Unit{});
    for (const auto& [from, to] :
         {std::pair{IntentPhase::armed, IntentPhase::rolling_back},
          std::pair{IntentPhase::rolling_back, IntentPhase::rolled_back}}) {
      EXPECT_GOOD((*gateway)->take_step(
          commit::move_request({dead.operation, 1, to, {}, {}}, from, random)));
    }
    EXPECT_GOOD((*gateway)->take_step(commit::arm_request(living, *batch, random)));
    return Status(Unit{});
  });

  EXPECT_EQ(code_of(graph.core->intents().free_key(batch->batch_id)), ErrorCode::busy);
  ASSERT_EQ(graph.intents().size(), 1U);
  EXPECT_EQ(graph.intents()[0].operation, living);
  EXPECT_EQ(graph.intents()[0].phase, IntentPhase::armed);
  EXPECT_EQ(graph.intents()[0].epoch, 1U);
}

TEST(Intents, AreEndedBeforeTheGraphIsClosed) {
  StagingGraph graph(Confirms::all);
  graph.die_after_confirming("k");
  ASSERT_GOOD(graph.core->close());

  engine::CoreOptions options = manual_options();
  options.open.read_only = true;
  const auto reader = engine::GraphCore::open(graph.machine.env, kPath, options);
  ASSERT_GOOD(reader);
  EXPECT_EQ(count_of(**reader, "i000004"), 4);
  EXPECT_TRUE((*(*reader)->root())->intents->empty());
}

TEST(Intents, AreListedWithWhatBecameOfThem) {
  using Outcome = RecoveryInfo::Outcome;
  StagingGraph graph(Confirms::all);
  ASSERT_GOOD(graph.load("well"));  // nobody had to recover it
  EXPECT_EQ(handle_of(*graph.core).recoveries()->size(), 0U);
  graph.die_at(Failpoint::staging_after_arm);
  EXPECT_FALSE(handle_of(*graph.core).load(rows_of(many_items(10, 15)), keyed("armed")).ok());
  graph.crash_and_open();
  ASSERT_GOOD(graph.core->intents().end_all());
  for (const char* const key : {"finished", "late"}) {
    graph.machine.clock.advance_ms(1'000);
    graph.die_at(Failpoint::staging_after_confirm);
    const std::int64_t from = key == std::string("late") ? 30 : 20;
    EXPECT_FALSE(handle_of(*graph.core).load(rows_of(many_items(from, from + 5)), keyed(key)).ok());
    graph.crash_and_open();
    const auto present = handle_of(*graph.core).recoveries();
    ASSERT_GOOD(present);
    EXPECT_EQ(present->back().outcome, Outcome::kUnderWay);
    EXPECT_EQ(present->back().state, "confirmed");
    if (key == std::string("late")) {
      ASSERT_GOOD(handle_of(*graph.core).load(rows_of(item("i000031", 0)), keyed("faster")));
    }
    ASSERT_GOOD(graph.core->intents().end_all());
  }

  const auto all = handle_of(*graph.core).recoveries();
  ASSERT_GOOD(all);
  ASSERT_EQ(all->size(), 3U);
  const auto is = [&](std::size_t i, const char* key, Outcome outcome, const char* state,
                      const char* reason) {
    const RecoveryInfo& info = (*all)[i];
    EXPECT_EQ(info.key, key);
    EXPECT_EQ(info.outcome, outcome) << key;
    EXPECT_EQ(info.state, state) << key;
    EXPECT_EQ(info.reason, reason) << key;
    EXPECT_EQ(info.actor, "tester");
    EXPECT_EQ(info.surface, "load");
    EXPECT_EQ(info.branch, "main");
    EXPECT_GE(info.recovered_ms, info.authored_ms);
    EXPECT_EQ(info.commit.has_value(), outcome == Outcome::kPublished);
  };
  is(0, "armed", Outcome::kRolledBack, "no_effect", "");
  is(1, "finished", Outcome::kPublished, "confirmed", "");
  is(2, "late", Outcome::kRolledBack, "confirmed", "read_set_changed");
}

// A load that finds all of its rows there already, with a key that nobody chose.
TEST(Intents, OfWritesWithoutEffectLeaveNothing) {
  StagingGraph graph(Confirms::all);
  ASSERT_GOOD(graph.load("k"));
  LoadOptions merge;
  merge.mode = LoadMode::kMerge;
  const std::size_t files = graph.files().size();
  const auto receipt = handle_of(*graph.core).load(rows_of(many_items(0, 5)), merge);

  ASSERT_GOOD(receipt);
  EXPECT_EQ(receipt->commit, std::nullopt);
  EXPECT_TRUE(graph.intents().empty());
  EXPECT_EQ(graph.files().size(), files);
}

}  // namespace
}  // namespace braid::graph_test
