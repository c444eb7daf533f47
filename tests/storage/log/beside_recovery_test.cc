// SPDX-License-Identifier: Apache-2.0
// A recovery moves the last group to a segment of its own, and the next one replaces that. Whoever
// reads meanwhile, or after one that failed, takes none of it for damage.
#include <atomic>
#include <thread>

#include "file_log_fixture.h"
#include "support/signal_fixture.h"

namespace braid::log {
namespace {

class LogRecovery : public testing::Test {
 protected:
  /// Header, `opened` and two groups come before it.
  static constexpr std::uint64_t kFirstSealBlock = 4;

  static std::unique_ptr<FileLog> log_of_two(SimMachine& machine) {
    auto log = *FileLog::create(machine.env, kDirectory, test_graph());
    for (int i = 0; i < 2; ++i) append(*log, make_group(machine.random, 1, 500, "g"));
    return log;
  }
  static void fail_to_seal(SimMachine& machine, FileLog& log, FileOperation operation) {
    machine.files.fail({.operation = operation});
    EXPECT_FALSE(log.seal().ok());
  }
  /// As the system may, with what it could not write.
  static void drop_block(SimMachine& machine, Position segment, std::uint64_t block) {
    const std::string path = env::join(kDirectory, segment_name(segment));
    const auto file = *machine.files.open(path, env::OpenMode::kReadWrite);
    EXPECT_GOOD(file->write_zeros(block * kBlockBytes, kBlockBytes));
  }
  /// Nobody has read its second record since that was moved.
  static std::unique_ptr<FileLog> log_to_recover(SimMachine& machine) {
    auto log = log_of_two(machine);
    fail_to_seal(machine, *log, FileOperation::write);
    drop_block(machine, {1}, kFirstSealBlock);
    EXPECT_GOOD(log->recover());
    fail_to_seal(machine, *log, FileOperation::write);
    drop_block(machine, {2}, 2);
    return log;
  }
  static std::string what_is_read(const FileLog& log) {
    const auto records = read_all(log);
    if (!records) return text_of(records);
    return std::to_string(records->size()) + " records, " + text_of(log.verify());
  }
};

TEST_F(LogRecovery, LeavesAReplacedSegmentReadableWhicheverCallFails) {  // L18
  for (std::uint64_t call = 0;; ++call) {
    SimMachine machine;
    const auto log = log_to_recover(machine);
    machine.files.fail({.after_calls = call, .times = UINT32_MAX});
    const bool is_recovered = log->recover().ok();
    machine.files.clear_faults();
    ASSERT_EQ(what_is_read(*log), "2 records, success") << "from call " << call;
    if (is_recovered) break;
    ASSERT_GOOD(log->recover());
    ASSERT_EQ(what_is_read(*log), "2 records, success") << "after call " << call;
  }
}

TEST_F(LogRecovery, LeavesAReplacedSegmentReadableMeanwhile) {  // L18
  SimMachine machine;
  const auto log = log_to_recover(machine);
  std::vector<std::string> seen;
  machine.files.set_hook([&](FileOperation operation, std::string_view /*path*/) {
    if (operation == FileOperation::sync_directory) seen.push_back(what_is_read(*log));
  });
  ASSERT_GOOD(log->recover());
  EXPECT_EQ(seen, std::vector<std::string>{"2 records, success"});
}

TEST_F(LogRecovery, IsNoDamageToAFollowerThatCannotLookAgain) {
  SimMachine machine;
  const auto log = log_to_recover(machine);
  const auto follower = *FileLog::open_read_only(machine.env, kDirectory, test_graph());
  follower->confirm(log->tail().last, log->tail().hash);
  ASSERT_GOOD(log->recover());

  machine.files.fail({.operation = FileOperation::list, .times = UINT32_MAX});
  const auto unread = read_all(*follower);
  machine.files.clear_faults();

  ASSERT_FALSE(unread.ok());
  EXPECT_EQ(unread.error().code(), ErrorCode::io_error);
  EXPECT_NE(unread.error().detail("suspected"), nullptr);
  EXPECT_EQ(what_is_read(*follower), "2 records, success");
}

TEST_F(LogRecovery, IsNoDamageToAFollowerThatSawTheSealWhichFailed) {  // L11
  SimMachine machine;
  const auto log = log_of_two(machine);
  fail_to_seal(machine, *log, FileOperation::sync);
  const auto follower = *FileLog::open_read_only(machine.env, kDirectory, test_graph());
  ASSERT_EQ(follower->tail().last, Position{2});
  drop_block(machine, {1}, kFirstSealBlock);
  ASSERT_GOOD(log->recover());

  EXPECT_GOOD(follower->refresh());
  EXPECT_EQ(what_is_read(*follower), "2 records, success");
}

TEST_F(LogRecovery, IsNoDamageToAVerificationThatItOvertakes) {
  SimMachine machine;
  const auto log = log_of_two(machine);
  fail_to_seal(machine, *log, FileOperation::write);
  drop_block(machine, {1}, kFirstSealBlock);
  env::Signal is_half_way;
  env::Signal may_go_on;
  std::thread recovers;
  std::atomic<int> step{0};
  machine.files.set_hook([&](FileOperation operation, std::string_view path) {
    if (operation == FileOperation::truncate && step++ == 0) {  // before it ends the old segment
      is_half_way.set();
      may_go_on.wait();
    }
    // The old one was found without an end, and the new one is looked at.
    if (step == 1 && path.ends_with(segment_name({2})) && step++ == 1) {
      may_go_on.set();
      recovers.join();
    }
  });
  recovers = std::thread([&] {
    EXPECT_GOOD(log->recover());
    EXPECT_GOOD(log->seal());
  });
  is_half_way.wait();

  EXPECT_GOOD(log->verify());
  machine.files.set_hook({});
}

}  // namespace
}  // namespace braid::log
