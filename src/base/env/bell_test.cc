// SPDX-License-Identifier: Apache-2.0
#include "base/env/bell.h"

#include <array>
#include <atomic>
#include <thread>
#include <vector>

#include <gtest/gtest.h>

namespace braid::env {
namespace {

constexpr std::uint32_t kThreads = 40;  // more than there are numbers to wake one alone

TEST(BellTest, OneStrokeWakesAllWhoHaveAMessage) {
  Bell bell;
  std::array<Message, kThreads> messages;
  std::array<std::uint32_t, kThreads> taken{};
  std::vector<std::thread> threads;
  for (std::uint32_t i = 0; i < kThreads; ++i) {
    threads.emplace_back([&, i] { taken[i] = bell.wait(messages[i], i); });
  }
  for (std::uint32_t i = 0; i < kThreads; ++i) messages[i].leave(i + 1);
  bell.ring();
  for (std::thread& thread : threads) thread.join();
  for (std::uint32_t i = 0; i < kThreads; ++i) EXPECT_EQ(taken[i], i + 1);
}

TEST(BellTest, WhoHasNoMessageSleepsOn) {
  Bell bell;
  Message first;
  Message second;
  std::atomic<bool> second_woke = false;
  std::thread with([&] { EXPECT_EQ(bell.wait(first, 0), 7U); });
  std::thread without([&] {
    EXPECT_EQ(bell.wait(second, 1), 8U);
    second_woke = true;
  });
  first.leave(7);
  bell.ring();
  with.join();
  EXPECT_FALSE(second_woke);
  second.leave(8);
  bell.ring_for(1);
  without.join();
  EXPECT_TRUE(second_woke);
}

TEST(BellTest, AMessageLeftBeforeSomebodyWaitsIsTakenAtOnce) {
  Bell bell;
  Message message;
  message.leave(3);
  bell.ring_for(5);
  EXPECT_EQ(bell.wait(message, 5), 3U);
}

// A stroke between a look at the message and the sleep is not lost.
TEST(BellTest, ThousandsOfWordsGoToAndFro) {
  Bell there;
  Bell back;
  Message question;
  Message answer;
  std::thread other([&] {
    for (std::uint32_t i = 1; i <= 20'000; ++i) {
      EXPECT_EQ(there.wait(question, 0), i);
      answer.leave(i);
      back.ring_for(33);
    }
  });
  for (std::uint32_t i = 1; i <= 20'000; ++i) {
    question.leave(i);
    there.ring();
    EXPECT_EQ(back.wait(answer, 33), i);
  }
  other.join();
}

}  // namespace
}  // namespace braid::env
