// SPDX-License-Identifier: Apache-2.0
#include "base/budget/memory_queue.h"

#include <cstdint>
#include <functional>
#include <memory>

#include <gtest/gtest.h>

#include "base/budget/budget.h"
#include "base/budget/request_memory.h"

namespace braid::base {
namespace {

/// Each look takes a quarter of a second, so that every wait ends after a few pauses.
class HurriedClock final : public env::Clock {
 public:
  std::int64_t now_ms() const override { return 0; }
  std::int64_t steady_ns() const override {
    if (on_look) on_look();
    return ns += 250'000'000;
  }
  mutable std::int64_t ns = 0;
  std::function<void()> on_look;
};

class MemoryTurns : public testing::Test {
 protected:
  using Mode = MemoryQueue::Place::Mode;
  static constexpr std::uint64_t kUnit = std::uint64_t{1} << 20U;

  struct Read {
    Read(MemoryTurns& test, std::int64_t began_ns, Mode mode)
        : place(std::make_shared<MemoryQueue::Place>(test.queue_, began_ns)),
          budget(test.clock_,
                 {.cancellation = cancellation, .pool = request_share(test.pool_, place)}) {
      place->set_mode(mode);
    }
    Cancellation cancellation;
    std::shared_ptr<MemoryQueue::Place> place;
    Budget budget;
    Reservation memory{budget};
  };

  static Status go_on() { return Unit{}; }

  HurriedClock clock_;
  std::shared_ptr<MemoryPool> pool_ = std::make_shared<MemoryPool>(100 * kUnit);
  std::shared_ptr<MemoryQueue> queue_ = std::make_shared<MemoryQueue>(pool_, clock_);
};

TEST_F(MemoryTurns, MemoryIsFreedMeanwhileThenTheReadContinues) {
  Read other(*this, 1, Mode::kNeverWaits);
  Read read(*this, 2, Mode::kWaits);
  ASSERT_TRUE(other.memory.grow(60 * kUnit));
  clock_.on_look = [&] {
    if (clock_.ns >= 3'000'000'000) other.memory.clear();
  };
  EXPECT_TRUE(read.memory.grow(60 * kUnit));
  EXPECT_EQ(pool_->bytes_used, 60 * kUnit);
  clock_.on_look = nullptr;
}

TEST_F(MemoryTurns, ReadCanNeverFitThenItFailsWithoutWaiting) {
  Read other(*this, 1, Mode::kNeverWaits);
  Read read(*this, 2, Mode::kRestarts);
  ASSERT_TRUE(other.memory.grow(60 * kUnit));
  EXPECT_EQ(read.memory.grow(101 * kUnit).error().code(), ErrorCode::resource_limit);
  EXPECT_FALSE(read.place->should_restart());
  EXPECT_EQ(clock_.ns, 0);
}

TEST_F(MemoryTurns, MemoryIsNeverFreedThenTheLastRunFails) {
  Read other(*this, 1, Mode::kNeverWaits);
  Read read(*this, 2, Mode::kRestarts);
  ASSERT_TRUE(other.memory.grow(60 * kUnit));
  ASSERT_FALSE(read.memory.grow(60 * kUnit));
  ASSERT_TRUE(read.place->should_restart());
  read.memory.clear();
  ASSERT_TRUE(read.place->await_turn(0, go_on));
  EXPECT_GE(clock_.ns, MemoryQueue::kPatienceNs);
  EXPECT_EQ(read.memory.grow(60 * kUnit).error().code(), ErrorCode::unavailable);
  EXPECT_FALSE(read.place->should_restart());
  EXPECT_EQ(queue_->size(), 0U);
}

TEST_F(MemoryTurns, OlderReadIsQueuedThenAYoungerOneYieldsAtOnce) {
  Read other(*this, 1, Mode::kNeverWaits);
  Read older(*this, 2, Mode::kRestarts);
  Read younger(*this, 3, Mode::kRestarts);
  ASSERT_TRUE(other.memory.grow(60 * kUnit));
  ASSERT_FALSE(older.memory.grow(60 * kUnit));
  const std::int64_t before_ns = clock_.ns;
  EXPECT_EQ(younger.memory.grow(10 * kUnit).error().code(), ErrorCode::unavailable);
  EXPECT_LT(clock_.ns - before_ns, MemoryQueue::kHoldingWaitNs);
  EXPECT_TRUE(younger.place->should_restart());
  EXPECT_EQ(queue_->size(), 2U);
}

TEST_F(MemoryTurns, CancelledWhileWaitingThenItIsCancelled) {
  Read other(*this, 1, Mode::kNeverWaits);
  Read read(*this, 2, Mode::kWaits);
  ASSERT_TRUE(other.memory.grow(60 * kUnit));
  clock_.on_look = [&] {
    if (clock_.ns >= 2'000'000'000) read.cancellation.cancel();
  };
  EXPECT_EQ(read.memory.grow(60 * kUnit).error().code(), ErrorCode::cancelled);
  clock_.on_look = nullptr;
}

}  // namespace
}  // namespace braid::base
