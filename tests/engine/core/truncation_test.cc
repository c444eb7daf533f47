// SPDX-License-Identifier: Apache-2.0
// Truncation under a simulated clock and with tiny archive files.
// tests/clients/cli/truncation_test.py checks the contents of real files.
#include <algorithm>
#include <string>

#include "braid/work_types.h"
#include "storage/archive/archived_log.h"
#include "support/graph_fixture.h"

namespace braid::graph_test {
namespace {

class Truncation : public testing::Test {
 protected:
  void SetUp() override {
    options_.maintenance.archive_file_bytes = 500;
    core_ = *engine::GraphCore::init(machine_.env, "/g", kSchema, {}, options_);
  }
  Result<Receipt> put(int number) {
    return handle_of(*core_).load(rows_of(item(std::to_string(number % 7), number)),
                                  keyed(std::to_string(number), LoadMode::kMerge));
  }
  Result<CleanupReport> keep(std::uint64_t commits) {
    return handle_of(*core_).cleanup({.keep_commits = commits, .older_than_ms = {}});
  }
  std::shared_ptr<engine::GraphCore> follower() {
    options_.open.read_only = true;
    return *engine::GraphCore::open(machine_.env, "/g", options_);
  }
  archive::Manifest files() const {
    return archive::archive_of(core_->log())->generation()->manifest;
  }

  SimMachine machine_;
  engine::CoreOptions options_ = manual_options();
  std::shared_ptr<engine::GraphCore> core_;
};

TEST_F(Truncation, FilesWithoutExpiredDataAreNotWrittenAgain) {
  for (int i = 0; i < 200; ++i) ASSERT_GOOD(put(i));
  ASSERT_GOOD(keep(100));
  const archive::Manifest before = files();
  ASSERT_GOOD(put(200));
  ASSERT_GOOD(keep(100));

  const auto after = files().files();
  EXPECT_GT(before.records.size(), 4U);
  EXPECT_EQ(std::ranges::count_if(
                before.records,
                [&](const auto& part) { return std::ranges::count(after, part.file) == 0; }),
            1);
  EXPECT_EQ(files().keys.front(), before.keys.front());
  EXPECT_EQ(count_of(*follower(), "3"), 199);
  EXPECT_TRUE(put(0)->replayed);
  EXPECT_EQ(findings_of(handle_of(*core_).verify()), "");
}

TEST_F(Truncation, ASnapshotOfAnotherHandleKeepsItsRows) {
  ASSERT_GOOD(put(0));
  ASSERT_GOOD(handle_of(*core_).cleanup({}));  // seals the log
  const auto other = follower();
  auto snapshot = *other->snapshot("main");
  for (const int number : {7, 14, 21}) {
    ASSERT_GOOD(put(number));
    EXPECT_TRUE(keep(1)->kept_for_reader);
  }
  EXPECT_EQ(count_of(*snapshot, "0"), 0);

  snapshot.reset();
  ASSERT_GOOD(keep(1));
  EXPECT_EQ(count_of(*other, "0"), 21);
  EXPECT_EQ(code_of(handle_of(*other).show("HEAD~3")), ErrorCode::history_reclaimed);
}

TEST_F(Truncation, AResultWithDataLastsAsLongAsItsKeyIsValid) {
  const auto send = [&] {
    work::NewItem task;
    task.queue = "q";
    MutateOptions options;
    options.key = "submit";
    return handle_of(*core_).commit({.operations = {work::submit_request({&task, 1}, "default")}},
                                    options);
  };
  ASSERT_GOOD(put(0));
  const auto first = send();
  ASSERT_GOOD(first);
  machine_.clock.advance_ms(commit::kKeyValidMs);
  ASSERT_GOOD(keep(1));
  EXPECT_EQ(send()->results, first->results);

  machine_.clock.advance_ms(1);
  ASSERT_GOOD(keep(1));
  EXPECT_EQ(code_of(send()), ErrorCode::key_expired);
  EXPECT_TRUE(put(0)->replayed);
}

}  // namespace
}  // namespace braid::graph_test
