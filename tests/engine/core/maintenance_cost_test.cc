// SPDX-License-Identifier: Apache-2.0
// What a cleanup reads and writes with many merged branches, and when the log is packed.
#include <memory>
#include <string>

#include "storage/archive/archived_log.h"
#include "support/forwarding_log.h"
#include "support/graph_fixture.h"
#include "txn/maintenance/cleanup_cache.h"

namespace braid::graph_test {
namespace {

class ReadCountingLog final : public commit::ForwardingLog {
 public:
  ReadCountingLog(log::CommitLog& live, const log::CommitLog& whole)
      : ForwardingLog(live), whole_(whole) {}
  Status read(Position first, Position last, const log::RecordVisitor& visit) const override {
    ++reads;
    return whole_.read(first, last, visit);
  }
  mutable int reads = 0;

 private:
  const log::CommitLog& whole_;
};

class MaintenanceCost : public testing::Test {
 protected:
  static constexpr std::int64_t kHourMs = 3'600'000;

  void open() { core_ = *engine::GraphCore::init(machine_.env, "/g", kSchema, {}, options_); }
  void put(int number, const std::string& branch = "main") {
    LoadOptions options = keyed(std::to_string(number));
    options.branch = branch;
    ASSERT_GOOD(handle_of(*core_).load(rows_of(item(std::to_string(number), number)), options));
  }
  /// Every tenth stays unmerged.
  void add_branches(int first, int end) {
    for (int i = first; i < end; ++i) {
      const std::string name = fmt::format("b{}", i);
      ASSERT_GOOD(handle_of(*core_).create_branch(name));
      put(i, name);
      if (i % 10 == 9) continue;
      MergeOptions options;
      options.delete_source = true;
      ASSERT_GOOD(handle_of(*core_).merge(name, options));
    }
  }
  CleanupReport clean() {
    return *handle_of(*core_).cleanup({.keep_commits = {}, .older_than_ms = kHourMs});
  }
  int reads_of_a_plan() {
    const ReadCountingLog counted(archive::archive_of(core_->log())->live(), core_->log());
    const auto plan = maintenance::plan_retention(
        std::make_shared<maintenance::CleanupCache>(counted, machine_.files, "/g"), **core_->root(),
        {}, Position{1});
    EXPECT_LE(plan->holds.size(), 200U);
    EXPECT_TRUE(plan->unneeded_references.empty());
    return counted.reads;
  }
  std::uint64_t archived() const { return archive::image_position(core_->log()).value; }
  /// For the state store, and then for the packing.
  void wait() {
    for (int round = 0; round < 3; ++round) {
      machine_.clock.advance_ms(10'000);
      machine_.workers.run_until_idle();
    }
  }

  SimMachine machine_;
  engine::CoreOptions options_ = manual_options();
  std::shared_ptr<engine::GraphCore> core_;
};

TEST_F(MaintenanceCost, ACleanupReadsNewCommitsAndRewritesOnlyAfterAnExpiry) {
  open();
  add_branches(0, 150);
  EXPECT_EQ(reads_of_a_plan(), 150 + 135);
  EXPECT_TRUE(clean().held_by.empty());
  constexpr std::uint64_t kRecords = 1 + 150 + 150 + 135;
  add_branches(150, 155);
  EXPECT_EQ(reads_of_a_plan(), 1 + 5 + 5);
  EXPECT_EQ(clean().files_removed, 0U);
  EXPECT_EQ(archived(), kRecords);

  ASSERT_GOOD(handle_of(*core_).delete_branch("b9"));
  EXPECT_GT(clean().records_truncated, 0U);
  ASSERT_GOOD(env::replace_file(machine_.files, "/g/CLEANUP_CACHE", std::string(99, 1)));
  EXPECT_EQ(reads_of_a_plan(), 154 + 140);
  clean();
  machine_.clock.advance_ms(2 * kHourMs);
  EXPECT_GT(clean().records_truncated, 200U);
  EXPECT_EQ(findings_of(handle_of(*core_).verify()), "");
}

TEST_F(MaintenanceCost, AWriterPacksItsLogInTheBackground) {
  options_.maintenance.in_background = options_.maintenance.packs_log = true;
  options_.maintenance.background_pack_records = 20;
  open();
  for (int i = 0; i < 18; ++i) put(i);
  wait();
  EXPECT_EQ(archived(), 0U);
  put(18);
  wait();
  EXPECT_EQ(archived(), 20U);
  put(19);
  wait();
  EXPECT_EQ(archived(), 20U);
  EXPECT_GOOD(handle_of(*core_).show("HEAD~18"));
  EXPECT_EQ(findings_of(handle_of(*core_).verify()), "");
}

}  // namespace
}  // namespace braid::graph_test
