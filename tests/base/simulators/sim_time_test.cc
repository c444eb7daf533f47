// SPDX-License-Identifier: Apache-2.0
#include "support/sim_time.h"

#include <atomic>
#include <latch>
#include <string>
#include <thread>
#include <vector>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace braid::env {
namespace {

using testing::ElementsAre;

TEST(ManualClock, StandsStillUntilMoved) {
  ManualClock clock(1'000);
  EXPECT_EQ(clock.now_ms(), 1'000);
  EXPECT_EQ(clock.steady_ns(), 0);

  clock.advance_ms(5);
  EXPECT_EQ(clock.now_ms(), 1'005);
  EXPECT_EQ(clock.steady_ns(), 5'000'000);

  clock.set_ms(10);  // somebody sets the wall clock back
  EXPECT_EQ(clock.now_ms(), 10);
  EXPECT_EQ(clock.steady_ns(), 5'000'000);
}

class ManualWorkersTest : public testing::Test {
 protected:
  std::unique_ptr<Job> start(const std::string& name, NextStep next) {
    return workers_.start(name, [this, name, next] {
      trace_.push_back(name);
      return next;
    });
  }

  ManualClock clock_;
  ManualWorkers workers_{clock_};
  std::vector<std::string> trace_;
};

TEST_F(ManualWorkersTest, NothingRunsUnlessTold) {
  const auto job = start("a", NextStep::when_woken());
  EXPECT_EQ(workers_.run_until_idle(), 0U);
  job->wake();
  EXPECT_THAT(trace_, ElementsAre());

  EXPECT_EQ(workers_.run_until_idle(), 1U);

  EXPECT_THAT(trace_, ElementsAre("a"));
}

TEST_F(ManualWorkersTest, DelayedStepRunsWhenTheClockGetsThere) {
  const auto job = start("a", NextStep::after_ms(10));
  job->wake();
  workers_.run_until_idle();
  EXPECT_EQ(workers_.next_due_ns(), clock_.steady_ns() + 10'000'000);

  clock_.advance_ms(9);
  EXPECT_EQ(workers_.run_due(), 0U);
  clock_.advance_ms(1);
  EXPECT_EQ(workers_.run_due(), 1U);
}

TEST_F(ManualWorkersTest, NextDueIsNowForAWokenJobAndNeverForRestingOnes) {
  const auto job = start("a", NextStep::when_woken());
  EXPECT_EQ(workers_.next_due_ns(), std::nullopt);
  clock_.advance_ms(3);

  job->wake();

  EXPECT_EQ(workers_.next_due_ns(), 3'000'000);
}

TEST_F(ManualWorkersTest, WakeDuringAStepLeadsToAnother) {  // E4
  std::unique_ptr<Job> job;
  int steps = 0;
  job = workers_.start("a", [&] {
    if (++steps < 3) job->wake();
    return NextStep::when_woken();
  });
  job->wake();

  EXPECT_EQ(workers_.run_until_idle(), 3U);
}

TEST_F(ManualWorkersTest, StoppedJobsNeverRun) {  // E3
  const auto a = start("a", NextStep::now());
  auto b = start("b", NextStep::now());
  a->wake();
  b->wake();

  a->stop();
  b.reset();

  EXPECT_EQ(workers_.run_until_idle(), 0U);
}

TEST_F(ManualWorkersTest, StepMayStopAnotherJobOfTheSameRound) {  // E3
  const auto b = std::make_unique<std::unique_ptr<Job>>();
  const auto a = workers_.start("a", [&] {
    b->reset();
    return NextStep::when_woken();
  });
  *b = start("b", NextStep::when_woken());
  a->wake();
  (*b)->wake();

  EXPECT_EQ(workers_.run_until_idle(), 1U);

  EXPECT_THAT(trace_, ElementsAre());
}

TEST_F(ManualWorkersTest, StopFromAnotherThreadWaitsForTheStep) {  // E3
  std::latch stopping(1);
  std::atomic<bool> finished{false};
  std::thread stopper;
  std::unique_ptr<Job> job;
  job = workers_.start("a", [&] {
    stopper = std::thread([&] {
      stopping.count_down();
      job->stop();
      EXPECT_TRUE(finished);
    });
    stopping.wait();
    finished = true;
    return NextStep::now();
  });
  job->wake();

  workers_.run_due();

  stopper.join();
  EXPECT_EQ(workers_.run_until_idle(), 0U);
}

TEST_F(ManualWorkersTest, OneSeedDecidesTheOrder) {  // E8
  const auto run = [this](std::uint64_t seed) {
    SeededRandom random(seed);
    const auto a = start("a", NextStep::now());
    const auto b = start("b", NextStep::now());
    a->wake();
    b->wake();
    trace_.clear();
    for (int i = 0; i < 32; ++i) EXPECT_TRUE(workers_.step_one(random));
    return trace_;
  };
  const auto one = run(1);

  EXPECT_EQ(one, run(1));
  EXPECT_NE(one, run(2));
  EXPECT_THAT(one, testing::Contains("a"));
  EXPECT_THAT(one, testing::Contains("b"));
}

TEST_F(ManualWorkersTest, StepOneSaysWhenThereIsNothingToDo) {
  SeededRandom random(1);
  const auto job = start("a", NextStep::when_woken());
  EXPECT_FALSE(workers_.step_one(random));
  job->wake();

  EXPECT_TRUE(workers_.step_one(random));
  EXPECT_FALSE(workers_.step_one(random));
}

TEST(ManualWorkers, JobsMayOutliveThem) {
  const ManualClock clock;
  std::unique_ptr<Job> job;
  {
    ManualWorkers workers(clock);
    job = workers.start("a", [] { return NextStep::now(); });
  }
  job->wake();
  job->stop();
}

}  // namespace
}  // namespace braid::env
