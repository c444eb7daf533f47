// SPDX-License-Identifier: Apache-2.0
#include "txn/sim/scheduler.h"

#include <set>
#include <string>

#include <gtest/gtest.h>

#include "base/env/bell.h"
#include "base/env/mutex.h"

namespace braid::sim {
namespace {

/// In which order three tasks take their turns.
std::string order_of(std::uint64_t seed) {
  env::ManualClock clock;
  Scheduler scheduler(seed, clock);
  std::string order;
  scheduler.run([&] {
    for (const char name : {'a', 'b', 'c'}) {
      scheduler.spawn([&, name] {
        for (int i = 0; i < 4; ++i) {
          order += name;
          scheduler.pause();
        }
      });
    }
  });
  return order;
}

TEST(Scheduler, SeedDecidesTheOrder) {
  std::set<std::string> orders;
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    orders.insert(order_of(seed));
    EXPECT_EQ(order_of(seed), order_of(seed));
  }
  EXPECT_GT(orders.size(), 10U);
}

TEST(Scheduler, TimeMovesToTheNextWhoWakes) {
  env::ManualClock clock;
  Scheduler scheduler(1, clock);
  std::string order;
  scheduler.run([&] {
    scheduler.spawn([&] {
      scheduler.sleep_ms(500);
      order += "late ";
    });
    scheduler.spawn([&] {
      scheduler.sleep_ms(20);
      order += "early ";
      EXPECT_EQ(clock.steady_ns(), 20'000'000);
    });
    for (int i = 0; i < 100; ++i) scheduler.pause();
    EXPECT_EQ(clock.steady_ns(), 0);
  });
  EXPECT_EQ(order, "early late ");
  EXPECT_EQ(clock.steady_ns(), 500'000'000);
}

TEST(Scheduler, MutexKeepsOthersOutWhileItsOwnerWaits) {
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    env::ManualClock clock;
    Scheduler scheduler(seed, clock);
    env::Mutex mutex;
    int inside = 0;
    int visits = 0;
    scheduler.run([&] {
      for (int i = 0; i < 4; ++i) {
        scheduler.spawn([&] {
          const env::Lock lock(mutex);
          EXPECT_EQ(++inside, 1);
          scheduler.sleep_ms(1);
          --inside;
          ++visits;
        });
      }
    });
    EXPECT_EQ(visits, 4);
  }
}

TEST(Scheduler, BellsAndConditionsAreWaitedForWithoutTheRealThread) {
  env::ManualClock clock;
  Scheduler scheduler(3, clock);
  env::Bell bell;
  env::Message message;
  env::Mutex mutex;
  env::CondVar changed;
  bool is_set = false;
  scheduler.run([&] {
    scheduler.spawn([&] { EXPECT_EQ(bell.wait(message, 0), 7U); });
    scheduler.spawn([&] {
      const env::Lock lock(mutex);
      while (!is_set) changed.wait(mutex);
    });
    scheduler.sleep_ms(5);
    message.leave(7);
    bell.ring();
    const env::Lock lock(mutex);
    is_set = true;
    changed.notify_all();
  });
  EXPECT_TRUE(is_set);
}

TEST(Scheduler, StoppedJobEndsItsStepAndHasNoOther) {  // E3, E4
  env::ManualClock clock;
  Scheduler scheduler(5, clock);
  int begun = 0;
  int ended = 0;
  scheduler.run([&] {
    const auto job = scheduler.start("job", [&] {
      ++begun;
      scheduler.sleep_ms(10);
      ++ended;
      return env::NextStep::after_ms(1);
    });
    scheduler.sleep_ms(5);
    EXPECT_EQ(begun, 0);  // nobody woke it
    job->wake();
    scheduler.sleep_ms(5);
    EXPECT_EQ(begun, 1);
    job->stop();
    EXPECT_EQ(ended, 1);
    job->wake();
    scheduler.sleep_ms(50);
    EXPECT_EQ(begun, 1);
  });
}

}  // namespace
}  // namespace braid::sim
