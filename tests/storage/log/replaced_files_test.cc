// SPDX-License-Identifier: Apache-2.0
// Somebody replaces or removes files of a log whose writer is at work, as `rsync` into an open
// graph does. With its next frame the writer puts the last segment back as it has written it (L19).
#include "file_log_fixture.h"

namespace braid::log {
namespace {

const std::string kSegment = env::join(kDirectory, segment_name({1}));
constexpr const char* kCopy = "/copy";

/// What becomes of the last segment. `kCopy` has it as it was one record ago.
struct Fate {
  const char* name;
  Status (*apply)(env::FileSystem& files);
};

Status replace_by_itself(env::FileSystem& files, const std::string& path) {
  BRAID_TRY(env::copy_file(files, path, kCopy));
  return files.rename(kCopy, path);
}

const Fate kFates[] = {
    {"AnEqualCopy", [](env::FileSystem& files) { return replace_by_itself(files, kSegment); }},
    {"AnOlderCopy", [](env::FileSystem& files) { return files.rename(kCopy, kSegment); }},
    {"Garbage", [](env::FileSystem& files) { return env::replace_file(files, kSegment, "x"); }},
    {"Nothing", [](env::FileSystem& files) { return files.remove(kSegment); }},
    {"NothingButItHasAnotherName",
     [](env::FileSystem& files) { return files.rename(kSegment, kCopy); }},
};

/// As the owner of a log does: what is unknown is recovered, and sent again unless it is there.
Status append_for_good(SimMachine& machine, FileLog& log, std::size_t body_bytes = 500) {
  const Position next = log.tail().last.next();
  for (int attempt = 0; attempt < 3 && log.tail().last < next; ++attempt) {
    const AppendResult result = append(log, make_group(machine.random, 1, body_bytes, "g"));
    if (result.outcome == AppendOutcome::kUnknown) BRAID_TRY(log.recover());
  }
  if (log.tail().last != next) return Error(ErrorCode::internal, "it was never appended");
  log.show(next);
  return Unit{};
}

std::string bytes_of(const env::File& file) {
  return *env::read_exactly(file, "", 0, *file.size());
}

std::string what_is_read(const FileLog& log) {
  const auto records = read_all(log);
  if (!records) return text_of(records);
  return std::to_string(records->size()) + " records, " + text_of(log.verify());
}

std::string what_is_left_after_a_power_cut(SimMachine& machine, std::unique_ptr<FileLog> log) {
  machine.files.crash(1);
  log.reset();
  const auto again = FileLog::open(machine.env, kDirectory, test_graph());
  return again ? what_is_read(**again) : text_of(again);
}

class LastSegmentReplacedBy : public testing::TestWithParam<Fate> {
 protected:
  static std::unique_ptr<FileLog> log_of_two(SimMachine& machine) {
    auto log = *FileLog::create(machine.env, kDirectory, test_graph(), segments_of(64 << 10));
    EXPECT_GOOD(append_for_good(machine, *log));
    EXPECT_GOOD(env::copy_file(machine.files, kSegment, kCopy));
    EXPECT_GOOD(append_for_good(machine, *log));
    return log;
  }
  static void meet_fate(SimMachine& machine) {
    EXPECT_GOOD(GetParam().apply(machine.files));
    EXPECT_GOOD(machine.files.sync_directory(kDirectory));
  }

  SimMachine machine_;
  std::unique_ptr<FileLog> log_ = log_of_two(machine_);
};

TEST_P(LastSegmentReplacedBy, ThenTheNextAppendPutsItBack) {  // L19
  meet_fate(machine_);

  ASSERT_GOOD(append_for_good(machine_, *log_));

  EXPECT_EQ(what_is_read(*log_), "3 records, success");
  EXPECT_EQ(what_is_left_after_a_power_cut(machine_, std::move(log_)), "3 records, success");
}

TEST_P(LastSegmentReplacedBy, ThenSoDoesOneThatBeginsTheNextSegment) {
  meet_fate(machine_);

  ASSERT_GOOD(append_for_good(machine_, *log_, 60'000));

  EXPECT_EQ(what_is_left_after_a_power_cut(machine_, std::move(log_)), "3 records, success");
}

TEST_P(LastSegmentReplacedBy, ThenAlsoIfThatHappensWhileItsEndIsSynced) {
  bool has_met = false;
  machine_.files.set_hook([&](FileOperation operation, std::string_view) {
    const bool is_next_there = operation == FileOperation::sync && !has_met &&
                               machine_.files.stat(env::join(kDirectory, segment_name({3})));
    if (!is_next_there) return;
    has_met = true;
    meet_fate(machine_);
  });

  ASSERT_GOOD(append_for_good(machine_, *log_, 60'000));

  machine_.files.set_hook(nullptr);
  EXPECT_TRUE(has_met);
  EXPECT_EQ(what_is_left_after_a_power_cut(machine_, std::move(log_)), "3 records, success");
}

TEST_P(LastSegmentReplacedBy, ThenSoDoesClosing) {  // L19
  meet_fate(machine_);

  EXPECT_GOOD(log_->close());

  EXPECT_EQ(what_is_left_after_a_power_cut(machine_, std::move(log_)), "2 records, success");
}

TEST_P(LastSegmentReplacedBy, ThenSoDoesTheSealOfAnIdleLog) {
  meet_fate(machine_);

  for (int i = 0; i < 10; ++i) {
    machine_.workers.run_due();
    machine_.clock.advance_ms(500);
  }

  EXPECT_EQ(what_is_left_after_a_power_cut(machine_, std::move(log_)), "2 records, success");
}

TEST_P(LastSegmentReplacedBy, ThenWhoReadMeanwhileReadsAllOfItLater) {
  const auto follower = *FileLog::open_read_only(machine_.env, kDirectory, test_graph());
  ASSERT_EQ(what_is_read(*follower), "1 records, success");  // it keeps the file that goes
  meet_fate(machine_);
  static_cast<void>(what_is_read(*log_));  // and this one what has come

  ASSERT_GOOD(append_for_good(machine_, *log_));
  ASSERT_GOOD(log_->seal());

  ASSERT_GOOD(follower->refresh());
  EXPECT_EQ(what_is_read(*follower), "3 records, success");
  EXPECT_EQ(what_is_read(*log_), "3 records, success");
}

TEST_P(LastSegmentReplacedBy, ThenItIsPutBackWhicheverCallFailsAtFirst) {  // L19
  for (std::uint64_t call = 0;; ++call) {
    SimMachine machine;
    auto log = log_of_two(machine);
    meet_fate(machine);
    ASSERT_EQ(append(*log, make_group(machine.random, 1, 500, "g")).outcome,
              AppendOutcome::kUnknown);
    machine.files.fail({.after_calls = call, .times = UINT32_MAX});
    const bool is_recovered = log->recover().ok();
    machine.files.clear_faults();

    ASSERT_GOOD(log->recover());
    ASSERT_EQ(what_is_left_after_a_power_cut(machine, std::move(log)), "3 records, success")
        << "from call " << call;
    if (is_recovered) break;
  }
}

TEST_P(LastSegmentReplacedBy, ThenAlsoIfThatHappensWhileItIsRecovered) {  // L19
  for (int call = 0;; ++call) {
    SimMachine machine;
    auto log = log_of_two(machine);
    machine.files.fail({.operation = FileOperation::write});
    ASSERT_FALSE(log->seal());
    int calls_left = call;
    machine.files.set_hook([&](FileOperation, std::string_view) {
      if (calls_left-- == 0) meet_fate(machine);
    });

    const bool is_recovered = log->recover().ok();
    machine.files.set_hook(nullptr);
    if (calls_left >= 0) break;

    if (!is_recovered) {
      ASSERT_GOOD(log->recover());
    }
    ASSERT_EQ(what_is_left_after_a_power_cut(machine, std::move(log)), "2 records, success")
        << "at call " << call;
  }
}

TEST_P(LastSegmentReplacedBy, ThenAGroupInDoubtIsJudgedByOurFileAndTheirsIsNotWritten) {  // L19
  for (int call = 0;; ++call) {
    SimMachine machine;
    auto log = log_of_two(machine);
    EXPECT_GOOD(env::copy_file(machine.files, kSegment, kCopy));  // all that was acknowledged
    machine.files.fail({.operation = FileOperation::sync});
    ASSERT_EQ(append(*log, make_group(machine.random, 1, 500, "g")).outcome,
              AppendOutcome::kUnknown);
    int calls_left = call;
    std::unique_ptr<env::File> theirs;
    std::string their_bytes;
    machine.files.set_hook([&](FileOperation, std::string_view) {
      if (calls_left-- != 0) return;
      meet_fate(machine);
      auto file = machine.files.open(kSegment, env::OpenMode::kRead);
      if (file) theirs = *std::move(file);
      if (file) their_bytes = bytes_of(*theirs);
    });

    const bool is_recovered = log->recover().ok();
    machine.files.set_hook(nullptr);
    if (calls_left >= 0) break;

    ASSERT_TRUE(is_recovered || log->recover()) << "at call " << call;
    ASSERT_TRUE(theirs == nullptr || bytes_of(*theirs) == their_bytes) << "at call " << call;
    theirs.reset();
    ASSERT_EQ(what_is_left_after_a_power_cut(machine, std::move(log)), "3 records, success")
        << "at call " << call;
  }
}

TEST_P(LastSegmentReplacedBy, ThenAlsoAfterAnotherFailure) {
  machine_.files.fail({.operation = FileOperation::write});
  ASSERT_FALSE(log_->seal());
  machine_.files.fail({.operation = FileOperation::list});
  ASSERT_FALSE(log_->recover());
  meet_fate(machine_);

  ASSERT_GOOD(log_->recover());

  EXPECT_EQ(what_is_left_after_a_power_cut(machine_, std::move(log_)), "2 records, success");
}

TEST_P(LastSegmentReplacedBy, ThenClosingSyncsTheNameThatARecoveryCouldNot) {
  meet_fate(machine_);
  ASSERT_EQ(append(*log_, make_group(machine_.random, 1, 500, "g")).outcome,
            AppendOutcome::kUnknown);
  machine_.files.set_hook([&](FileOperation operation, std::string_view path) {
    if (operation != FileOperation::rename || !path.ends_with("next.tmp")) return;
    machine_.files.fail({.operation = FileOperation::sync_directory});
  });
  ASSERT_FALSE(log_->recover());
  machine_.files.set_hook(nullptr);

  static_cast<void>(log_->close());

  machine_.files.crash(1, env::CrashMode::kLoseUnsynced);
  log_.reset();
  const auto again = FileLog::open(machine_.env, kDirectory, test_graph());
  EXPECT_EQ(again ? what_is_read(**again) : text_of(again), "3 records, success");
}

TEST_P(LastSegmentReplacedBy, ThenAClosingThatCannotPutItBackSaysWhatIsAtStake) {
  meet_fate(machine_);
  machine_.files.fail({.operation = FileOperation::open, .times = UINT32_MAX});

  const Error error = log_->close().error();

  ASSERT_NE(error.detail("acknowledged"), nullptr);
  EXPECT_EQ(*error.detail("acknowledged"), "2");
}

INSTANTIATE_TEST_SUITE_P(Fates, LastSegmentReplacedBy, testing::ValuesIn(kFates),
                         [](const auto& of) { return of.param.name; });

TEST(LastSegment, ReplacedByAnEqualCopyThenACrashWhileItIsPutBackLosesNothing) {  // L19
  for (std::uint64_t call = 0;; ++call) {
    SimMachine machine(call);
    auto log = *FileLog::create(machine.env, kDirectory, test_graph(), segments_of(64 << 10));
    ASSERT_GOOD(append_for_good(machine, *log));
    ASSERT_GOOD(replace_by_itself(machine.files, kSegment));
    ASSERT_GOOD(machine.files.sync_directory(kDirectory));
    ASSERT_FALSE(log->seal());

    machine.files.fail({.after_calls = call, .times = UINT32_MAX});
    const bool is_recovered = log->recover().ok();
    machine.files.clear_faults();

    ASSERT_EQ(what_is_left_after_a_power_cut(machine, std::move(log)), "1 records, success")
        << "from call " << call;
    if (is_recovered) break;
  }
}

TEST_F(FileLogTest, WhatHadTakenTheNameOfTheLastSegmentIsKept) {
  const auto log = create();
  ASSERT_GOOD(env::replace_file(machine_.files, kSegment, "somebody's only copy"));

  ASSERT_GOOD(append_for_good(machine_, *log));

  std::vector<std::string> kept;
  for (const std::string& name : names()) {
    if (!name.starts_with(segment_name({1}) + ".replaced-")) continue;
    kept.push_back(*env::read_file(machine_.files, env::join(kDirectory, name), 100));
  }
  EXPECT_EQ(kept, std::vector<std::string>{"somebody's only copy"});
}

TEST_F(FileLogTest, ClosingOnADiskThatAnswersNothingSpeaksOfNoLoss) {
  const auto log = create();
  expect_done(append_some(*log));
  machine_.files.fail({.times = UINT32_MAX});

  EXPECT_EQ(log->close().error().detail("not_restored"), nullptr);
}

TEST_F(FileLogTest, AttemptsThatCannotTakeTheNameBackLeaveOnlyOurCopy) {
  const auto log = create();
  ASSERT_GOOD(replace_by_itself(machine_.files, kSegment));
  std::vector<std::string> expected = names();
  expected.insert(expected.begin() + 1, "next.tmp");
  ASSERT_EQ(append_some(*log).outcome, AppendOutcome::kUnknown);
  machine_.files.fail({.operation = FileOperation::rename, .path_part = "next.tmp", .times = 3});

  for (int i = 0; i < 3; ++i) ASSERT_FALSE(log->recover());

  EXPECT_EQ(names(), expected);
}

TEST(NextSegment, ReplacedWhileItIsMadeThenAnotherIsTaken) {  // L19
  SimMachine machine;
  auto log = *FileLog::create(machine.env, kDirectory, test_graph(), segments_of(64 << 10));
  ASSERT_GOOD(append_for_good(machine, *log));
  bool is_replaced = false;
  machine.files.set_hook([&](FileOperation operation, std::string_view path) {
    const bool is_next = path.ends_with("next.tmp") || path.ends_with(kSpareName);
    if (operation != FileOperation::write || !is_next || std::exchange(is_replaced, true)) return;
    EXPECT_GOOD(replace_by_itself(machine.files, std::string(path)));
  });

  ASSERT_GOOD(append_for_good(machine, *log, 60'000));

  EXPECT_TRUE(is_replaced);
  EXPECT_EQ(what_is_left_after_a_power_cut(machine, std::move(log)), "2 records, success");
}

}  // namespace
}  // namespace braid::log
