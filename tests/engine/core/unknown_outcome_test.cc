// SPDX-License-Identifier: Apache-2.0
// A change whose outcome was unknown is in the log, and the root does not show it yet. Whoever asks
// with its key is answered by the log, never refused by that root (G16).
#include <thread>

#include "support/deadline.h"
#include "support/graph_fixture.h"
#include "support/signal_fixture.h"

namespace braid::graph_test {
namespace {

using env::Failpoint;

class UnknownOutcomeInTheLog : public testing::Test {
 protected:
  void SetUp() override { ASSERT_GOOD(load(item("old", 1), "old")); }

  Result<Receipt> load(const std::string& text, const std::string& key) {
    return handle_of(*core_).load(rows_of(text), keyed(key));
  }
  Result<Receipt> mutate(const std::string& statements, const std::string& key) {
    MutateOptions options;
    options.key = key;
    options.actor = "tester";
    return handle_of(*core_).mutate("query q() { " + statements + " }", {}, options);
  }
  Result<BranchReceipt> create_branch(const std::string& name, const std::string& key) {
    BranchOptions options;
    options.key = key;
    options.actor = "tester";
    return handle_of(*core_).create_branch(name, options);
  }
  void wait_for_line(std::size_t length) {
    const write::Gateway gateway = *core_->enter(write::Method::load, {});
    spin_while([&] { return gateway->waiting() < length; });
  }

  /// After so many groups, one is synced and not published, and its recovery cannot read it.
  void lose_sight_after(int groups, const std::function<void()>& meanwhile = [] {}) {
    core_->failpoints().arm(Failpoint::commit_after_append, [=, this]() mutable -> Status {
      if (groups-- > 0) return Unit{};
      meanwhile();
      machine_.files.fail(
          {.operation = env::FileOperation::read, .path_part = "/log/", .times = 1'000});
      return Error(ErrorCode::io_error, "planted");
    });
  }
  void mend() {
    core_->failpoints().disarm(Failpoint::commit_after_append);
    machine_.files.clear_faults();
  }
  void leave_unknown(const std::string& key) {
    lose_sight_after(0);
    EXPECT_EQ(code_of(load(item("a", 1), key)), ErrorCode::outcome_unknown);
  }

  SimMachine machine_;
  std::shared_ptr<engine::GraphCore> core_ =
      *engine::GraphCore::init(machine_.env, "/g", kSchema, {}, manual_options());
};

TEST_F(UnknownOutcomeInTheLog, IsAReceiptAlthoughItRestsOnAnotherOfItsGroup) {  // G16
  // It has its snapshot, which lacks the row, when it asks for its text.
  env::Signal has_snapshot;
  env::Signal may_read;
  std::vector<LoadSource> sources = rows_of(item("a", 2));
  sources[0].read = [&, read = sources[0].read](char* out, std::size_t size) {
    has_snapshot.set();
    may_read.wait();
    return read(out, size);
  };
  std::thread appends([&] {
    EXPECT_EQ(code_of(handle_of(*core_).load(std::move(sources), keyed("k"))),
              ErrorCode::outcome_unknown);
  });
  has_snapshot.wait();
  EXPECT_GOOD(load(item("a", 1), "in the way"));
  env::HeldAt ahead(core_->failpoints(), Failpoint::commit_before_append);
  std::thread leads([&] { EXPECT_GOOD(load(item("b", 1), "ahead")); });
  ahead.wait();
  std::thread deletes([&] {
    EXPECT_EQ(code_of(mutate("delete Item where slug = \"a\"", "makes way")),
              ErrorCode::outcome_unknown);
  });
  wait_for_line(1);
  may_read.set();
  wait_for_line(2);
  lose_sight_after(1);
  ahead.let_go_on();
  for (std::thread* thread : {&appends, &leads, &deletes}) thread->join();
  mend();

  const auto again = load(item("a", 2), "k");

  ASSERT_GOOD(again);
  EXPECT_TRUE(again->replayed);
  EXPECT_EQ(count_of(*core_, "a"), 2);
}

TEST_F(UnknownOutcomeInTheLog, IsNotRefusedToWhoWaitsBehindItWithItsKey) {  // G16
  ASSERT_GOOD(create_branch("b", "first"));
  env::HeldAt ahead(core_->failpoints(), Failpoint::commit_before_append);
  std::thread leads([&] { EXPECT_GOOD(load(item("b", 1), "ahead")); });
  ahead.wait();
  std::thread deletes([&] {
    EXPECT_EQ(code_of(handle_of(*core_).delete_branch("b", {})), ErrorCode::outcome_unknown);
  });
  wait_for_line(1);
  std::thread creates(
      [&] { EXPECT_EQ(code_of(create_branch("b", "k")), ErrorCode::outcome_unknown); });
  wait_for_line(2);
  std::thread retries;
  lose_sight_after(1, [&] {
    retries =
        std::thread([&] { EXPECT_EQ(code_of(create_branch("b", "k")), ErrorCode::unavailable); });
    wait_for_line(1);
  });
  ahead.let_go_on();
  for (std::thread* thread : {&leads, &deletes, &creates, &retries}) thread->join();
  mend();

  const auto again = create_branch("b", "k");

  ASSERT_GOOD(again);
  EXPECT_TRUE(again->replayed);
}

TEST_F(UnknownOutcomeInTheLog, HasUsedItsKeyForALoad) {  // G16
  leave_unknown("k");
  mend();
  EXPECT_EQ(code_of(load(item("old", 2), "k")), ErrorCode::idempotency_conflict);
}

TEST_F(UnknownOutcomeInTheLog, HasUsedItsKeyForAMutation) {  // G16
  leave_unknown("k");
  mend();
  EXPECT_EQ(code_of(mutate("insert Link { from: \"no\", to: \"where\" }", "k")),
            ErrorCode::idempotency_conflict);
}

TEST_F(UnknownOutcomeInTheLog, HasUsedItsKeyForABranch) {  // G16
  leave_unknown("k");
  mend();
  EXPECT_EQ(code_of(create_branch("main", "k")), ErrorCode::idempotency_conflict);
}

TEST_F(UnknownOutcomeInTheLog, IsNotRefusedForGoodWhileTheLogCannotBeRecovered) {  // G16
  leave_unknown("k");
  EXPECT_EQ(code_of(load(item("old", 2), "k")), ErrorCode::unavailable);
}

TEST_F(UnknownOutcomeInTheLog, KeepsNoEarlierReceiptFromBeingGivenAgain) {
  leave_unknown("k");
  machine_.files.clear_faults();  // but recovery is not asked for
  const Position shown = (*core_->root())->position;

  const auto again = load(item("old", 1), "old");

  ASSERT_GOOD(again);
  EXPECT_TRUE(again->replayed);
  EXPECT_EQ((*core_->root())->position, shown);
}

}  // namespace
}  // namespace braid::graph_test
