// SPDX-License-Identifier: Apache-2.0
// What a process that follows a file log sees, and which frames the writer puts there for it.
#include "file_log_fixture.h"

namespace braid::log {
namespace {

class FollowersTest : public FileLogTest {};

TEST_F(FollowersTest, IdleLogIsSealedOnceWithin50Ms) {
  const auto log = create();
  expect_done(append_some(*log));
  const auto reader = follow();
  EXPECT_EQ(reader->tail().last, Position{0});  // nothing proves yet that it is durable (L5)

  machine_.workers.run_due();
  machine_.clock.advance_ms(25);
  EXPECT_EQ(calls_of([&] { machine_.workers.run_due(); }), (Calls{.writes = 1, .syncs = 1}));

  EXPECT_EQ(reader->refresh()->last, Position{1});
  EXPECT_EQ(calls_of([&] { idle(); }), Calls{});
  EXPECT_EQ(machine_.workers.next_due_ns(), std::nullopt);
}

TEST_F(FollowersTest, SealThatIsAskedForShowsFollowersTheLastGroup) {
  const auto log = create();
  expect_done(append_some(*log));
  const auto reader = follow();
  EXPECT_EQ(calls_of([&] { ASSERT_TRUE(log->seal().ok()); }), (Calls{.writes = 1, .syncs = 1}));
  EXPECT_EQ(reader->refresh()->last, Position{1});
  EXPECT_EQ(calls_of([&] { ASSERT_TRUE(log->seal().ok()); }), Calls{});
  EXPECT_EQ(reader->seal().error().code(), ErrorCode::read_only);
  ASSERT_TRUE(log->close().ok());
  EXPECT_EQ(log->seal().error().code(), ErrorCode::unavailable);
}

TEST_F(FollowersTest, LastGroupIsShownToWhoHeardOfItsLastRecord) {  // L11
  const auto log = create();
  expect_done(append_some(*log));
  expect_done(append_some(*log));
  const auto reader = follow();
  ASSERT_EQ(reader->tail().last, Position{1});

  reader->confirm(Position{2}, base::Digest{});
  EXPECT_EQ(reader->tail().last, Position{1});
  reader->confirm(Position{2}, log->tail().hash);
  EXPECT_EQ(reader->tail().last, Position{2});

  EXPECT_EQ(reader->refresh()->last, Position{2});
  EXPECT_EQ(read_all(*reader)->size(), 2U);
  expect_done(append_some(*log));
  EXPECT_EQ(reader->refresh()->last, Position{2});
}

TEST_F(FollowersTest, BusyLogIsNotSealed) {
  const auto log = create();
  for (int i = 0; i < 10; ++i) {
    expect_done(append_some(*log));
    machine_.workers.run_due();
    machine_.clock.advance_ms(24);
  }
  EXPECT_EQ(log->stats().markers, 0U);
}

// It would wait for ever here, where it runs on the thread that appends.
TEST_F(FollowersTest, SealJobDoesNotWaitForAnAppendOfABusyLog) {
  const auto log = create();
  expect_done(append_some(*log));
  const auto beside_the_sync = [&] {
    machine_.clock.advance_ms(25);
    machine_.workers.run_due();
  };
  for (int i = 0; i < 3; ++i) {
    const auto group = make_group(machine_.random, 1, 500, "g");
    expect_done(log->append(log->tail().last.next(), group, log->clock_ms(), beside_the_sync));
  }
  EXPECT_EQ(log->stats().markers, 0U);
}

TEST_F(FollowersTest, FollowersSeeWhatARecoveryFoundWhenItIsShown) {  // C15, L16
  const auto log = create();
  expect_done(append_some(*log));
  machine_.files.fail({.operation = FileOperation::sync, .path_part = {}});
  ASSERT_EQ(append_some(*log).outcome, AppendOutcome::kUnknown);
  const auto reader = *FileLog::open_read_only(machine_.env, kDirectory, test_graph());

  ASSERT_EQ(log->recover()->last, Position{2});  // the write was whole

  EXPECT_EQ(log->tail().last, Position{2});
  ASSERT_TRUE(log->seal());
  EXPECT_EQ(log->truncate_below({2}).error().code(), ErrorCode::unavailable);
  for (int i = 0; i < 4; ++i) idle();
  EXPECT_EQ(reader->refresh()->last, Position{1});
  log->show({2});
  idle();
  EXPECT_EQ(reader->refresh()->last, Position{2});
}

TEST_F(FollowersTest, ShowsFollowersTheLastGroupAlthoughItsSealFailed) {
  const auto log = create();
  expect_done(append_some(*log));
  const auto reader = follow();
  machine_.files.fail({.operation = FileOperation::sync, .path_part = {}, .times = 3});
  for (int i = 0; i < 400; ++i) idle();  // recovers by itself, as soon as it can
  EXPECT_EQ(reader->refresh()->last, Position{1});
  expect_done(append_some(*log));
  EXPECT_GOOD(log->close());
}

TEST_F(FollowersTest, ThatRecoveredByItselfStillAsksTheAppenderToRecover) {  // L13
  const auto log = create();
  expect_done(append_some(*log));
  machine_.files.fail({.operation = FileOperation::sync, .path_part = {}});
  ASSERT_EQ(append_some(*log).outcome, AppendOutcome::kUnknown);
  for (int i = 0; i < 400; ++i) idle();
  EXPECT_EQ(append_some(*log).outcome, AppendOutcome::kUnknown);
  ASSERT_EQ(log->recover()->last, Position{2});  // the write was whole
  expect_done(append_some(*log));
}

TEST_F(FollowersTest, AppendThatIsRefusedShowsWhatIsBeforeItAllTheSame) {
  const auto log = create();
  const auto reader = follow();
  const auto group = make_group(machine_.random, 1, 500, "g");
  ASSERT_EQ(log->append({1}, group, log->clock_ms()).outcome, AppendOutcome::kDone);
  for (int i = 0; i < 4; ++i) idle();
  ASSERT_EQ(reader->refresh()->last, Position{0});  // nobody said that it is shown
  machine_.files.fail({.operation = FileOperation::write,
                       .path_part = "tmp",
                       .times = 100,
                       .code = ErrorCode::no_space});
  machine_.files.fail({.operation = FileOperation::open,
                       .path_part = "tmp",
                       .times = 100,
                       .code = ErrorCode::no_space});
  const auto large = make_group(machine_.random, 1, 3'000'000, "g");
  ASSERT_EQ(log->append({2}, large, log->clock_ms()).outcome, AppendOutcome::kRefused);
  machine_.files.clear_faults();
  for (int i = 0; i < 400; ++i) idle();
  EXPECT_EQ(reader->refresh()->last, Position{1});
}

TEST_F(FollowersTest, CloseSoonAfterASealFailedShowsTheLastGroupToFollowers) {
  const auto log = create();
  const auto reader = follow();
  expect_done(append_some(*log));
  machine_.files.fail({.operation = FileOperation::sync, .path_part = {}});
  idle();
  EXPECT_GOOD(log->close());
  EXPECT_EQ(reader->refresh()->last, Position{1});
}

TEST_F(FollowersTest, LastGroupAfterARecoveryIsSealedWithin50Ms) {
  const auto log = create();
  const auto reader = follow();
  expect_done(append_some(*log));
  machine_.workers.run_due();
  machine_.files.fail({.operation = FileOperation::sync, .path_part = {}});
  ASSERT_EQ(append_some(*log).outcome, AppendOutcome::kUnknown);
  machine_.workers.run_due();  // on a thread, at once
  const auto tail = log->recover();
  ASSERT_TRUE(tail) << text_of(tail);
  log->show(tail->last);
  expect_done(append_some(*log));
  idle();  // twice as long
  EXPECT_EQ(reader->refresh()->last, log->tail().last);
}

TEST_F(FollowersTest, FollowerSeesGroupsSegmentsSessionsAndRecoveries) {  // L5, L11
  auto log = create(segments_of(32 << 10));
  const auto reader = follow();
  for (int i = 0; i < 60; ++i) {
    switch (i % 20) {
      case 7:
        ASSERT_GOOD(log->close());
        log = open(segments_of(32 << 10));
        break;
      case 12:
        log.reset();
        log = open(segments_of(32 << 10));
        break;
      case 16:
        machine_.files.fail({.operation = FileOperation::sync, .path_part = {}});
        ASSERT_EQ(append_some(*log, 3000).outcome, AppendOutcome::kUnknown);
        ASSERT_TRUE(reader->refresh());
        ASSERT_TRUE(log->recover());
        break;
      default: expect_done(append_some(*log, 3000)); break;
    }
    const auto tail = reader->refresh();
    ASSERT_TRUE(tail) << text_of(tail);
    ASSERT_LE(tail->last, log->tail().last);
    ASSERT_GE(tail->last.value + 1, log->tail().last.value);
    const auto records = read_all(*reader);
    ASSERT_TRUE(records) << text_of(records);
    ASSERT_EQ(records->size(), tail->last.value);
  }
  ASSERT_GOOD(log->truncate_below({30}));
  ASSERT_GOOD(log->close());
  const auto tail = reader->refresh();
  ASSERT_TRUE(tail) << text_of(tail);
  EXPECT_EQ(tail->last, log->tail().last);
  EXPECT_EQ(reader->first(), log->first());
  EXPECT_GOOD(reader->verify());
}

TEST_F(FollowersTest, FollowerThatFellBehindATruncationIsToldSo) {
  const auto log = create(segments_of(32 << 10));
  for (int i = 0; i < 30; ++i) expect_done(append_some(*log, 3000));
  const auto reader = follow();
  ASSERT_GOOD(log->truncate_below({25}));

  const auto record = read_one(*reader, {1});

  ASSERT_FALSE(record);
  EXPECT_EQ(record.error().code(), ErrorCode::history_reclaimed);
}

}  // namespace
}  // namespace braid::log
