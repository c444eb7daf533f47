// SPDX-License-Identifier: Apache-2.0
#include "txn/commit/state_applier.h"

#include <algorithm>

#include <gtest/gtest.h>

#include "storage/manifest/branch.h"
#include "storage/state/keys.h"
#include "storage/state/memory_state.h"
#include "support/sim_time.h"

namespace braid::commit {
namespace {

/// Refuses what it is given as long as `broken`, and counts what it took.
class FragileState final : public state::State {
 public:
  state::Applied applied() const override { return below.applied(); }
  Status apply(const std::vector<state::StateWrite>& writes,
               const state::Applied& applied) override {
    if (broken) return Error(ErrorCode::io_error, "broken");
    batches.push_back(applied.position.value);
    writes_count += writes.size();
    return below.apply(writes, applied);
  }
  Status erase(const std::vector<std::string>& keys) override { return below.erase(keys); }
  Result<std::optional<std::string>> get(std::string_view key) const override {
    return below.get(key);
  }
  Result<std::optional<std::pair<std::string, std::string>>> seek(
      std::string_view from, std::string_view prefix) const override {
    return below.seek(from, prefix);
  }
  Status scan(std::string_view from, std::string_view prefix,
              const state::EntryVisitor& visit) const override {
    return below.scan(from, prefix, visit);
  }
  Status flush() override { return Unit{}; }
  Status checkpoint(std::string_view directory) override { return below.checkpoint(directory); }

  bool broken = false;
  std::vector<std::uint64_t> batches;
  std::size_t writes_count = 0;
  state::MemoryState below{GraphId{}};
};

class Applying : public ::testing::Test {
 protected:
  Applying() { publish(1, {}); }

  // Publishes a root and hands the group over, as the sequencer does.
  void add(std::uint64_t position, std::vector<state::StateWrite> writes) {
    publish(position, writes);
    base::Digest hash{};
    hash[0] = static_cast<std::uint8_t>(position);
    applier.add({Position{position}, hash, 1, std::move(writes), {}, {}, {}});
  }
  void publish(std::uint64_t position, const std::vector<state::StateWrite>& writes) {
    auto root = std::make_shared<manifest::Root>();
    root->position = Position{position};
    const auto previous = roots.get();
    root->overlay = (previous ? previous->overlay : state::Overlay::empty())
                        ->with({Position{position}, Position{position}}, writes);
    roots.publish(root);
  }
  // Lets as much time pass as the job asks for.
  void let_it_rest() {
    workers.run_until_idle();
    while (const auto due = workers.next_due_ns()) {
      if (*due > clock.steady_ns()) clock.advance_ns(*due - clock.steady_ns());
      workers.run_due();
    }
  }
  std::string value_of(std::string_view key) { return (*state.get(key)).value_or("absent"); }

  env::ManualClock clock;
  env::ManualWorkers workers{clock};
  FragileState state;
  manifest::RootHolder roots;
  env::Failpoints failpoints;
  StateApplier applier{state, roots, workers, failpoints};
};

// C5
TEST_F(Applying, GroupsReachTheStateInTheirOrderAndLeaveTheOverlay) {
  add(2, {{"k", "first"}});
  add(3, {{"k", "second"}});
  EXPECT_EQ(applier.lag_records(), 2U);
  EXPECT_EQ(value_of("k"), "absent");

  let_it_rest();

  EXPECT_EQ(value_of("k"), "second");
  EXPECT_EQ(state.applied().position, Position{3});
  EXPECT_EQ(state.applied().hash[0], 3);
  EXPECT_EQ(applier.lag_records(), 0U);
  EXPECT_TRUE(roots.get()->overlay->is_empty());
}

TEST_F(Applying, StoppedBeforeTheStateThenTheOverlayAnswersUntilItGoesOn) {
  failpoints.arm(env::Failpoint::state_before_apply,
                 [] { return Status(Error(ErrorCode::io_error, "stopped")); });
  add(2, {{"k", "v"}});

  EXPECT_FALSE(applier.drain().ok());
  EXPECT_EQ(value_of("k"), "absent");
  EXPECT_TRUE(roots.get()->overlay->get("k").has_value());

  failpoints.disarm(env::Failpoint::state_before_apply);
  let_it_rest();
  EXPECT_EQ(value_of("k"), "v");
}

TEST_F(Applying, BranchThatMovesInSeveralGroupsIsWrittenOnceAsTheLastLeftIt) {
  manifest::Branch dev;
  dev.name = "dev";
  dev.incarnation = BranchIncarnation{7};
  for (std::uint64_t position = 2; position < 5; ++position) {
    dev.version = Version{position};
    PublishedGroup group{Position{position}, {}, 1, {{"k", "v"}}, {dev.incarnation}, {}, {}};
    group.branches.put(dev);
    publish(position, group.writes);
    applier.add(std::move(group));
  }
  EXPECT_TRUE(applier.drain().ok());

  const auto stored = manifest::decode_branch(value_of(state::branch_key(dev.incarnation)));
  ASSERT_TRUE(stored.ok());
  EXPECT_EQ(stored->branch, dev);
  EXPECT_EQ(state.writes_count, 4U);  // k three times, and dev
  EXPECT_EQ(applier.lag_bytes(), 0U);
}

// C5
TEST_F(Applying, WhatGatheredIsAppliedInSeveralTurnsWithoutARest) {
  const std::vector<state::StateWrite> writes(50, {"k", "v"});
  for (std::uint64_t position = 2; position < 12; ++position) add(position, writes);
  workers.run_until_idle();
  ASSERT_TRUE(state.batches.empty());  // it gathers

  clock.advance_ns(*workers.next_due_ns() - clock.steady_ns());
  workers.run_until_idle();

  EXPECT_EQ(state.batches, (std::vector<std::uint64_t>{3, 5, 7, 9, 11}));
  EXPECT_EQ(applier.lag_records(), 0U);
}

// Turns are rare where clients leave no processor idle: the state must not fall behind for ever.
TEST_F(Applying, TurnIsTheLargerTheFartherTheStateLags) {
  for (std::uint64_t position = 2; position < 10; ++position) {
    const std::vector<state::StateWrite> writes(64, {"k", "v"});
    publish(position, writes);
    applier.add({Position{position}, {}, 512, writes, {}, {}, {}});
  }
  let_it_rest();

  // 4,096 records behind, 256 writes; then 2,048, and 64.
  EXPECT_EQ(state.batches, (std::vector<std::uint64_t>{5, 6, 7, 8, 9}));
  EXPECT_EQ(applier.lag_records(), 0U);
}

TEST_F(Applying, LaterGroupsWakeItAgain) {
  add(2, {{"k", "first"}});
  let_it_rest();
  add(3, {{"k", "second"}});
  let_it_rest();

  EXPECT_EQ(value_of("k"), "second");
}

TEST_F(Applying, DrainAppliesAtOnce) {
  add(2, {{"k", "v"}});
  ASSERT_TRUE(applier.drain().ok());

  EXPECT_EQ(value_of("k"), "v");
  EXPECT_EQ(applier.lag_records(), 0U);
  EXPECT_TRUE(applier.drain().ok());
}

// C5
TEST_F(Applying, GroupThatFailsStaysFirstAndIsTriedAgain) {
  state.broken = true;
  add(2, {{"k", "first"}});
  EXPECT_FALSE(applier.drain().ok());
  add(3, {{"k", "second"}});
  EXPECT_FALSE(applier.drain().ok());

  ASSERT_TRUE(applier.last_error().has_value());
  EXPECT_EQ(applier.last_error()->code(), ErrorCode::io_error);
  EXPECT_EQ(applier.lag_records(), 2U);
  EXPECT_FALSE(roots.get()->overlay->is_empty());

  state.broken = false;
  let_it_rest();

  EXPECT_FALSE(applier.last_error().has_value());
  EXPECT_EQ(value_of("k"), "second");
  EXPECT_TRUE(std::is_sorted(state.batches.begin(), state.batches.end()));
  EXPECT_EQ(state.batches.back(), 3U);
}

TEST_F(Applying, JobThatFailsTriesAgainByItself) {
  state.broken = true;
  add(2, {{"k", "v"}});
  workers.run_until_idle();
  clock.advance_ms(1'000);
  workers.run_due();
  clock.advance_ms(1'000);
  workers.run_due();
  EXPECT_EQ(value_of("k"), "absent");

  state.broken = false;
  clock.advance_ms(1'000);
  workers.run_due();

  EXPECT_EQ(value_of("k"), "v");
}

TEST_F(Applying, StoppedOneAppliesNothingByItself) {
  add(2, {{"k", "v"}});
  applier.stop();
  let_it_rest();
  EXPECT_EQ(value_of("k"), "absent");

  ASSERT_TRUE(applier.drain().ok());
  EXPECT_EQ(value_of("k"), "v");
}

}  // namespace
}  // namespace braid::commit
