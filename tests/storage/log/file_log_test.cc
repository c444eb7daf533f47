// SPDX-License-Identifier: Apache-2.0
// What the file log does on the disk: how many calls, which files, and when it is full.
#include "file_log_fixture.h"

namespace braid::log {
namespace {

TEST_F(FileLogTest, AppendIsOneWriteAndOneSync) {  // L3
  const auto log = create();
  EXPECT_EQ(calls_of([&] { expect_done(append_some(*log)); }), (Calls{.writes = 1, .syncs = 1}));
  EXPECT_EQ(
      calls_of([&] { expect_done(append(*log, make_group(machine_.random, 50, 2000, "g"))); }),
      (Calls{.writes = 1, .syncs = 1}));
}

TEST_F(FileLogTest, CallersWorkIsDoneOnceTheGroupIsWrittenAndBeforeItIsDurable) {
  const auto log = create();
  const std::string path = env::join(kDirectory, segment_name({1}));
  const std::string before = *env::read_file(machine_.files, path, 1 << 20);
  int times = 0;
  machine_.files.reset_counters();
  const auto group = make_group(machine_.random, 1, 100, "g");
  expect_done(log->append({1}, group, log->clock_ms(), [&] {
    ++times;
    EXPECT_NE(*env::read_file(machine_.files, path, 1 << 20), before);
    EXPECT_EQ(log->tail().last, Position{0});
    EXPECT_EQ(machine_.files.counters().of(FileOperation::sync), 0U);
  }));
  EXPECT_EQ(times, 1);
  EXPECT_EQ(log->tail().last, Position{1});
}

TEST_F(FileLogTest, SegmentSwitchUsesTheSpareThatTheBackgroundMade) {
  const auto log = create(segments_of(64 << 10));
  for (int i = 0; i < 9; ++i) expect_done(append_some(*log));
  idle();
  ASSERT_EQ(names(), (std::vector<std::string>{segment_name({1}), "reserve.seg", "spare.seg"}));
  std::uint64_t switches = 0;
  for (int i = 0; i < 6; ++i) {
    const std::uint64_t before = log->stats().segments_started;
    const Calls calls = calls_of([&] { expect_done(append_some(*log)); });
    if (log->stats().segments_started == before) continue;
    ++switches;
    // The spare's header; the frame that leads to it; the group.
    EXPECT_EQ(calls, (Calls{.opens = 1,
                            .writes = 3,
                            .syncs = 3,
                            .truncates = 1,
                            .renames = 1,
                            .directory_syncs = 1}));
  }
  EXPECT_EQ(switches, 1U);
}

TEST_F(FileLogTest, SpareGrowsWithTheSegmentBeforeIt) {
  constexpr std::uint64_t kSegmentBytes = 2 * SparePace::kBurstBytes;
  const auto log = create(segments_of(kSegmentBytes));
  idle();
  const auto spare_bytes_at = [&](std::uint64_t offset) -> std::uint64_t {
    while (log->stats().bytes_written < offset) expect_done(append_some(*log, 60'000));
    for (std::uint64_t at = 0; at < kSegmentBytes; at += SegmentMaker::kChunkBytes) idle();
    const auto unfinished = machine_.files.stat(env::join(kDirectory, "spare.tmp"));
    return unfinished ? unfinished->size_bytes : 0;
  };
  EXPECT_EQ(spare_bytes_at(100 << 10), 0U);
  const std::uint64_t halfway = spare_bytes_at(kSegmentBytes / 3);
  EXPECT_GE(halfway, kSegmentBytes / 3);
  EXPECT_LE(halfway, kSegmentBytes / 3 * 2);
  EXPECT_EQ(spare_bytes_at(kSegmentBytes / 4 * 3), 0U);
  EXPECT_EQ(names(), (std::vector<std::string>{segment_name({1}), "reserve.seg", "spare.seg"}));
}

TEST_F(FileLogTest, SessionsOfOneCommitMakeNoSpareHoweverFullTheSegmentIs) {
  constexpr std::uint64_t kSegmentBytes = std::uint64_t{1} << 20;
  for (auto log = create(segments_of(kSegmentBytes)); log->tail().last < Position{9};) {
    expect_done(append_some(*log, 90'000));
    idle();
    ASSERT_GOOD(log->close());
    log.reset();
    log = open(segments_of(kSegmentBytes));
  }
  EXPECT_EQ(names(), (std::vector<std::string>{segment_name({1}), "reserve.seg"}));
}

TEST_F(FileLogTest, SegmentSwitchWithoutASpareMakesTheFileItself) {
  const auto log = create(segments_of(64 << 10));
  std::uint64_t switches = 0;
  for (int i = 0; i < 16; ++i) {
    const std::uint64_t before = log->stats().segments_started;
    const Calls calls = calls_of([&] { expect_done(append_some(*log)); });
    if (log->stats().segments_started == before) continue;
    ++switches;
    EXPECT_EQ(calls, (Calls{.opens = 1,
                            .writes = 4,
                            .syncs = 3,
                            .truncates = 1,
                            .renames = 1,
                            .directory_syncs = 1}));
  }
  EXPECT_EQ(switches, 1U);
}

TEST_F(FileLogTest, SegmentSwitchFinishesTheSpareThatIsUnderWay) {
  constexpr std::uint64_t kSegmentBytes = 2 * SparePace::kBurstBytes;
  const auto log = create(segments_of(kSegmentBytes));
  const auto unfinished = [&] { return machine_.files.stat(env::join(kDirectory, "spare.tmp")); };
  while (!unfinished()) {
    expect_done(append_some(*log, 60'000));
    idle();
  }
  ASSERT_LT(unfinished()->size_bytes, kSegmentBytes);

  const LogStats before = log->stats();
  while (log->stats().segments_started == before.segments_started) {
    expect_done(append_some(*log, 60'000));
  }
  EXPECT_EQ(log->stats().files_made, before.files_made + 1);
  EXPECT_EQ(names(), (std::vector<std::string>{segment_name({1}), segment_name(log->tail().last),
                                               "reserve.seg"}));
}

TEST_F(FileLogTest, CleanCloseAndOpenAreOneWriteEach) {
  auto log = create();
  expect_done(append_some(*log));
  EXPECT_EQ(calls_of([&] { ASSERT_GOOD(log->close()); }), (Calls{.writes = 1, .syncs = 1}));
  log.reset();
  // To survey and to write: two opens.
  EXPECT_EQ(calls_of([&] { log = open(); }), (Calls{.opens = 2, .writes = 1, .syncs = 1}));
}

TEST_F(FileLogTest, UncleanOpenRewritesTheTailAndNothingElse) {  // L13
  auto log = create();
  for (int i = 0; i < 5; ++i) expect_done(append_some(*log));
  log.reset();
  machine_.files.kill();
  // The reserve: header and group; the frame that ends the old segment; `opened`.
  EXPECT_EQ(calls_of([&] { log = open(); }), (Calls{.opens = 3,
                                                    .writes = 3,
                                                    .syncs = 3,
                                                    .truncates = 1,
                                                    .renames = 1,
                                                    .directory_syncs = 1}));
  EXPECT_EQ(log->tail().last, Position{5});
}

TEST_F(FileLogTest, ReadOnlyOpenChangesNothing) {
  {
    const auto log = create();
    expect_done(append_some(*log));
  }
  const auto before = names();
  EXPECT_EQ(calls_of([&] {
              const auto reader = follow();
              ASSERT_GOOD(reader->verify());
              ASSERT_TRUE(reader->refresh());
              EXPECT_EQ(append_some(*reader).error->code(), ErrorCode::read_only);
              EXPECT_EQ(reader->truncate_below({1}).error().code(), ErrorCode::read_only);
            }).writes,
            0U);
  EXPECT_EQ(names(), before);
  EXPECT_EQ(machine_.files.counters().of(FileOperation::rename), 0U);
}

TEST_F(FileLogTest, CrashesOfASmallLogMakeSmallSegments) {
  auto log = create();
  for (int i = 0; i < 8; ++i) {
    expect_done(append_some(*log));
    log.reset();
    machine_.files.crash(1);
    log = open();
    idle();
  }
  std::uint64_t bytes = 0;
  for (const std::string& name : names()) {
    bytes += machine_.files.stat(env::join(kDirectory, name))->size_bytes;
  }
  EXPECT_LT(bytes, std::uint64_t{3} << 20);
}

// Each is a quarter of what is there before it, up to the next power of two, and at least 1 MiB.
TEST_F(FileLogTest, SegmentsGrowWithTheLog) {
  const auto log = create();
  std::vector<std::uint64_t> sizes;
  while (sizes.size() < 10) {
    const std::uint64_t before = log->stats().segments_started;
    expect_done(append(*log, make_group(machine_.random, 4, 60'000, "g")));
    idle();
    if (log->stats().segments_started == before) continue;
    const std::string name = segment_name({log->tail().last.value - 3});
    sizes.push_back(machine_.files.stat(env::join(kDirectory, name))->size_bytes >> 20);
  }
  EXPECT_EQ(sizes,
            (std::vector<std::uint64_t>{1, 1, 1, 1, 2, 2, 4, 4, 8, 8}));  // from the second one on
}

TEST_F(FileLogTest, GroupLargerThanASegmentGetsASegmentOfItsOwn) {
  const auto log = create(segments_of(32 << 10));
  expect_done(append_some(*log));
  expect_done(append_some(*log, 1 << 20));
  expect_done(append_some(*log));
  EXPECT_EQ(read_all(*log)->size(), 3U);
  EXPECT_GOOD(log->verify());
}

TEST_F(FileLogTest, FailedWriteLeavesTheOutcomeUnknownUntilRecovered) {  // L13
  for (const FileOperation operation : {FileOperation::write, FileOperation::sync}) {
    SimMachine machine(operation == FileOperation::write ? 3 : 4);
    auto log = *FileLog::create(machine.env, kDirectory, test_graph());
    const auto some = [&] { return append(*log, make_group(machine.random, 1, 9000, "g")); };
    expect_done(some());
    machine.files.fail({.operation = operation, .path_part = {}});

    const AppendResult unknown = some();

    EXPECT_EQ(unknown.outcome, AppendOutcome::kUnknown);
    EXPECT_EQ(unknown.error->code(), ErrorCode::outcome_unknown);
    EXPECT_EQ(log->tail().last, Position{1});
    EXPECT_EQ(read_all(*log)->size(), 1U);
    EXPECT_EQ(some().outcome, AppendOutcome::kUnknown);
    EXPECT_EQ(log->close().error().code(), ErrorCode::outcome_unknown);
    const auto tail = log->recover();
    ASSERT_TRUE(tail) << text_of(tail);
    EXPECT_LE(tail->last, Position{2});
    EXPECT_EQ(tail->epoch, Epoch{2});
    expect_done(some());
    machine.files.crash(9, env::CrashMode::kLoseUnsynced);
    log.reset();
    log = *FileLog::open(machine.env, kDirectory, test_graph());
    EXPECT_EQ(log->tail().last, tail->last.next());
    EXPECT_GOOD(log->verify());
  }
}

TEST_F(FileLogTest, FailedRecoveryLeavesReadsGoingAndIsRepeated) {
  auto log = create();
  for (int i = 0; i < 3; ++i) expect_done(append_some(*log));
  machine_.files.fail({.operation = FileOperation::sync, .path_part = {}});
  ASSERT_EQ(append_some(*log).outcome, AppendOutcome::kUnknown);
  for (std::uint64_t step = 0; step < 12; ++step) {
    machine_.files.fail({.operation = std::nullopt, .path_part = {}, .after_calls = step * 3});
    if (log->recover()) break;
    machine_.files.clear_faults();
    const auto records = read_all(*log);
    ASSERT_TRUE(records) << text_of(records);
    EXPECT_EQ(records->size(), 3U);
    EXPECT_EQ(append_some(*log).outcome, AppendOutcome::kUnknown);
  }
  machine_.files.clear_faults();
  ASSERT_TRUE(log->recover());
  EXPECT_GE(log->tail().last, Position{3});
  EXPECT_GOOD(log->verify());
}

TEST_F(FileLogTest, FullDiskRefusesAndResumesByItself) {
  SimMachine machine(1, std::uint64_t{3} << 20);
  const auto log = *FileLog::create(machine.env, kDirectory, test_graph(), segments_of(1 << 20));
  const auto some = [&] { return append(*log, make_group(machine.random, 1, 100'000, "g")); };
  AppendResult result = some();
  while (result.outcome == AppendOutcome::kDone) result = some();
  ASSERT_EQ(result.outcome, AppendOutcome::kRefused);
  EXPECT_EQ(result.error->code(), ErrorCode::no_space);
  const std::uint64_t last = log->tail().last.value;
  EXPECT_GT(last, 15U);
  EXPECT_EQ(read_all(*log)->size(), last);
  EXPECT_EQ(some().outcome, AppendOutcome::kRefused);

  ASSERT_GOOD(log->truncate_below({last}));

  EXPECT_EQ(some().outcome, AppendOutcome::kDone);
  EXPECT_GOOD(log->verify());
}

TEST_F(FileLogTest, RecoveryOnAFullDiskUsesTheReserve) {
  SimMachine machine(1, (std::uint64_t{3} << 20) + 4096);
  auto log = *FileLog::create(machine.env, kDirectory, test_graph(), segments_of(1 << 20));
  while (append(*log, make_group(machine.random, 1, 100'000, "g")).outcome ==
         AppendOutcome::kDone) {
  }
  const std::uint64_t last = log->tail().last.value;
  const auto filler = *machine.files.open("/filler", env::OpenMode::kCreateNew);
  ASSERT_FALSE(filler->write_at(0, std::string(std::size_t{4} << 20, 'x')));
  log.reset();
  machine.files.kill();

  auto again = FileLog::open(machine.env, kDirectory, test_graph(), segments_of(1 << 20));

  ASSERT_TRUE(again) << text_of(again);
  EXPECT_EQ((*again)->tail().last.value, last);
  // What is left of it is for records that make room, until there is a new one.
  auto group = make_group(machine.random, 1, 100, "g");
  EXPECT_EQ(append(**again, group).error->code(), ErrorCode::no_space);
  group.front().makes_room = true;
  EXPECT_EQ(append(**again, group).outcome, AppendOutcome::kDone);
  ASSERT_GOOD(machine.files.remove("/filler"));
  ASSERT_GOOD((*again)->truncate_below((*again)->tail().last));
  EXPECT_EQ(append(**again, make_group(machine.random, 1, 100, "g")).outcome, AppendOutcome::kDone);
}

// A log of which the last segment has no room for one more group, on a disk without room.
std::unique_ptr<FileLog> full_log(SimMachine& machine) {
  auto log = *FileLog::create(machine.env, kDirectory, test_graph(), segments_of(1 << 20));
  while (append(*log, make_group(machine.random, 1, 1'000, "g")).outcome == AppendOutcome::kDone) {
  }
  const auto filler = *machine.files.open("/filler", env::OpenMode::kCreateNew);
  EXPECT_FALSE(filler->write_at(0, std::string(std::size_t{4} << 20, 'x')));
  return log;
}

TEST_F(FileLogTest, RecoveryOnAFullDiskHasTheReserveHoweverOftenASealFailed) {
  for (std::uint64_t after = 0; after < 12; ++after) {
    for (const FileOperation operation : {FileOperation::sync, FileOperation::write,
                                          FileOperation::rename, FileOperation::sync_directory}) {
      SCOPED_TRACE(std::string(env::name_of(operation)) + " after " + std::to_string(after));
      SimMachine machine(after + 1, std::uint64_t{6} << 20);
      auto log = *FileLog::create(machine.env, kDirectory, test_graph());
      const auto idle = [&](int looks) {
        for (int i = 0; i < looks; ++i) {
          machine.workers.run_due();
          machine.clock.advance_ms(25);
        }
      };
      ASSERT_EQ(append(*log, make_group(machine.random, 1, 500, "g")).outcome,
                AppendOutcome::kDone);
      idle(10);
      // Somebody else fills the disk.
      const auto filler = *machine.files.open("/filler", env::OpenMode::kCreateNew);
      std::uint64_t at = 0;
      while (filler->write_at(at, std::string(4096, 'x'))) at += 4096;
      ASSERT_EQ(append(*log, make_group(machine.random, 1, 500, "g")).outcome,
                AppendOutcome::kDone);
      machine.files.fail({.operation = FileOperation::sync, .path_part = "/log"});
      machine.files.fail(
          {.operation = operation, .path_part = "/log", .after_calls = after, .times = 1});
      idle(4000);
      machine.files.clear_faults();
      const auto recovered = log->recover();
      EXPECT_TRUE(recovered) << text_of(recovered);
      if (!recovered) {
        log.reset();
        auto again = FileLog::open(machine.env, kDirectory, test_graph());
        EXPECT_TRUE(again) << "opened again: " << text_of(again);
      }
      const auto reader = *FileLog::open_read_only(machine.env, kDirectory, test_graph());
      EXPECT_EQ(reader->tail().last, Position{2});
    }
  }
}

TEST_F(FileLogTest, RecordThatMakesRoomUsesTheReserveOnAFullDisk) {
  SimMachine machine(1, (std::uint64_t{3} << 20) + 4096);
  const auto log = full_log(machine);
  auto group = make_group(machine.random, 1, 1'000, "g");
  const AppendResult refused = append(*log, group);
  ASSERT_EQ(refused.outcome, AppendOutcome::kRefused);
  EXPECT_EQ(refused.error->code(), ErrorCode::no_space);

  group.front().makes_room = true;
  ASSERT_EQ(append(*log, group).outcome, AppendOutcome::kDone);
  // Others do not fill what is left of it: there may be more to give away.
  EXPECT_EQ(append(*log, make_group(machine.random, 1, 100, "g")).error->code(),
            ErrorCode::no_space);
  ASSERT_EQ(append(*log, group).outcome, AppendOutcome::kDone);

  EXPECT_EQ(read_all(*log)->size(), log->tail().last.value);
  EXPECT_GOOD(log->verify());
  // There is a new one as soon as there is room for it.
  const std::string reserve = env::join(kDirectory, "reserve.seg");
  EXPECT_FALSE(machine.files.stat(reserve));
  ASSERT_GOOD(machine.files.remove("/filler"));
  ASSERT_GOOD(log->truncate_below(log->tail().last));
  while (log->stats().segments_started < 4) {
    ASSERT_EQ(append(*log, make_group(machine.random, 1, 100'000, "g")).outcome,
              AppendOutcome::kDone);
    machine.workers.run_due();
  }
  EXPECT_TRUE(machine.files.stat(reserve));
}

TEST_F(FileLogTest, CleanOpenOfAFullSegmentOnAFullDiskUsesTheReserve) {
  SimMachine machine(1, (std::uint64_t{3} << 20) + 4096);
  auto log = full_log(machine);
  const Position last = log->tail().last;
  ASSERT_GOOD(log->close());
  log.reset();

  auto again = FileLog::open(machine.env, kDirectory, test_graph(), segments_of(1 << 20));

  ASSERT_TRUE(again) << text_of(again);
  EXPECT_EQ((*again)->tail().last, last);
  EXPECT_GOOD((*again)->verify());
}

TEST_F(FileLogTest, ReserveGrowsBeforeAGroupThatItCouldNotHold) {
  const auto log = create(segments_of(64 << 10));
  expect_done(append_some(*log, 300'000));
  const auto info = machine_.files.stat("/log/reserve.seg");
  ASSERT_TRUE(info);
  EXPECT_GE(info->size_bytes, 300'000U + 5 * kBlockBytes);
}

TEST_F(FileLogTest, FailpointAfterANewSegmentLeavesTheOutcomeUnknown) {  // L14
  env::Failpoints failpoints;
  LogOptions options = segments_of(32 << 10);
  options.failpoints = &failpoints;
  auto log = create(options);
  failpoints.arm(env::Failpoint::log_after_segment_created,
                 [] { return Status(Error(ErrorCode::io_error, "stopped")); });
  AppendResult result = append_some(*log);
  while (result.outcome == AppendOutcome::kDone) result = append_some(*log);
  ASSERT_EQ(result.outcome, AppendOutcome::kUnknown);
  const Position last = log->tail().last;
  log.reset();
  machine_.files.crash(5);

  failpoints.disarm(env::Failpoint::log_after_segment_created);
  log = open(options);

  EXPECT_EQ(log->tail().last, last);
  EXPECT_GOOD(log->verify());
}

TEST_F(FileLogTest, InterruptedTruncationIsFinishedByTheNextSession) {
  auto log = create(segments_of(32 << 10));
  for (int i = 0; i < 30; ++i) expect_done(append_some(*log, 3000));
  machine_.files.fail({.operation = FileOperation::remove, .path_part = {}});
  EXPECT_FALSE(log->truncate_below({20}));
  const Position first = log->first();
  EXPECT_GT(first, Position{1});
  log.reset();
  machine_.files.crash(3);

  log = open(segments_of(32 << 10));

  EXPECT_EQ(log->first(), first);
  EXPECT_EQ(names().front(), segment_name(first));
  EXPECT_GOOD(log->verify());
}

TEST_F(FileLogTest, OptionsOutOfBoundsAreRefused) {
  for (const std::uint64_t bytes : {std::uint64_t{4096}, std::uint64_t{100'000}}) {
    const auto log = FileLog::create(machine_.env, kDirectory, test_graph(), segments_of(bytes));
    EXPECT_EQ(log.error().code(), ErrorCode::bad_request);
  }
}

}  // namespace
}  // namespace braid::log
