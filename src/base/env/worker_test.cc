// SPDX-License-Identifier: Apache-2.0
// Jobs: what both kinds of Workers promise, with threads and without.
#include "base/env/worker.h"

#include <atomic>
#include <string>
#include <thread>
#include <vector>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "base/env/mutex.h"
#include "base/env/real.h"
#include "support/deadline.h"

namespace braid::env {
namespace {

/// Counts, and lets others wait for a count: no test sleeps.
class Counter {
 public:
  void add() {
    const Lock lock(mutex_);
    ++count_;
    changed_.notify_all();
  }
  void wait_for(int count) {
    const Lock lock(mutex_);
    for (const Deadline deadline; count_ < count; deadline.check()) {
      changed_.wait_for(mutex_, Deadline::kCheckEveryNs);
    }
  }
  int count() {
    const Lock lock(mutex_);
    return count_;
  }

 private:
  Mutex mutex_;
  CondVar changed_;
  int count_ BRAID_GUARDED_BY(mutex_) = 0;
};

TEST(ThreadWorkers, AStepThatRunsOutOfMemoryRunsAgain) {
  Counter steps;
  const auto job = thread_workers().start("test", [&] {
    steps.add();
    if (steps.count() == 1) throw std::bad_alloc();
    return NextStep::when_woken();
  });
  job->wake();
  steps.wait_for(2);
  EXPECT_EQ(steps.count(), 2);
}

TEST(ThreadWorkers, FirstStepRunsWhenWoken) {
  Counter steps;
  const auto job = thread_workers().start("test", [&] {
    steps.add();
    return NextStep::when_woken();
  });

  job->wake();

  steps.wait_for(1);
}

TEST(ThreadWorkers, StepMayAskForTheNextOneAtOnceOrLater) {
  Counter steps;
  const auto job = thread_workers().start("test", [&] {
    steps.add();
    return steps.count() < 3 ? NextStep::now() : NextStep::after_ms(1);
  });

  job->wake();

  steps.wait_for(6);
}

TEST(ThreadWorkers, RestingJobRunsOnceForOneWake) {
  Counter steps;
  const auto job = thread_workers().start("test", [&] {
    steps.add();
    return NextStep::when_woken();
  });
  Counter others;
  const auto other = thread_workers().start("other", [&] {
    others.add();
    return NextStep::now();
  });
  job->wake();
  steps.wait_for(1);

  other->wake();
  others.wait_for(200);  // time enough for another step, were there one

  job->stop();
  EXPECT_EQ(steps.count(), 1);
}

TEST(ThreadWorkers, WakeDuringAStepLeadsToAnother) {  // E4
  Counter entered;
  Counter released;
  const auto job = thread_workers().start("test", [&] {
    entered.add();
    released.wait_for(1);
    return NextStep::when_woken();
  });
  job->wake();
  entered.wait_for(1);

  job->wake();  // the step is still running
  released.add();

  entered.wait_for(2);
}

TEST(ThreadWorkers, WakeEndsALongDelay) {  // E4
  Counter steps;
  const auto job = thread_workers().start("test", [&] {
    steps.add();
    return NextStep{INT64_MAX};
  });
  job->wake();
  steps.wait_for(1);

  job->wake();

  steps.wait_for(2);
}

TEST(ThreadWorkers, ManyWakersLeaveNoWakeUnseen) {  // E3, E4
  std::atomic<int> asked{0};
  std::atomic<int> running{0};
  std::atomic<bool> overlapped{false};
  Counter done;
  int seen = 0;  // guarded by E3
  const auto job = thread_workers().start("test", [&] {
    if (running.fetch_add(1) != 0) overlapped = true;
    seen = asked.load();
    if (seen == 400) done.add();
    running.fetch_sub(1);
    return NextStep::when_woken();
  });

  std::vector<std::thread> wakers;
  for (int i = 0; i < 4; ++i) {
    wakers.emplace_back([&] {
      for (int n = 0; n < 100; ++n) {
        asked.fetch_add(1);
        job->wake();
      }
    });
  }
  for (std::thread& waker : wakers) waker.join();

  done.wait_for(1);
  job->stop();
  EXPECT_EQ(seen, 400);
  EXPECT_FALSE(overlapped);
}

TEST(ThreadWorkers, StopWaitsForTheRunningStepAndEndsAllSteps) {  // E3
  Counter entered;
  Counter released;
  std::atomic<bool> finished{false};
  const auto job = thread_workers().start("test", [&] {
    entered.add();
    released.wait_for(1);
    finished = true;
    return NextStep::now();
  });
  job->wake();
  entered.wait_for(1);
  std::thread releaser([&] { released.add(); });

  job->stop();

  EXPECT_TRUE(finished);
  const int steps = entered.count();
  job->wake();
  job->stop();
  EXPECT_EQ(entered.count(), steps);
  releaser.join();
}

TEST(ThreadWorkers, TwoThreadsMayStopAtOnce) {  // E3
  const auto job =
      thread_workers().start("a name longer than a thread's", [] { return NextStep::now(); });
  job->wake();

  std::thread other([&] { job->stop(); });
  job->stop();
  other.join();
}

}  // namespace
}  // namespace braid::env
