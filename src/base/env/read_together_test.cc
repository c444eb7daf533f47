// SPDX-License-Identifier: Apache-2.0
#include "base/env/read_together.h"

#include <atomic>
#include <latch>
#include <stdexcept>
#include <thread>
#include <vector>

#include <gtest/gtest.h>

#include "base/env/real.h"

namespace braid::env {
namespace {

TEST(ReadTogether, WithoutDownloadsThenTheCallerReadsInOrder) {
  std::vector<std::size_t> order;
  const std::thread::id caller = std::this_thread::get_id();

  const Status status = read_together(5, [&](std::size_t i) -> Status {
    if (std::this_thread::get_id() == caller) order.push_back(i);
    return Unit{};
  });

  EXPECT_TRUE(status.ok());
  EXPECT_EQ(order, (std::vector<std::size_t>{0, 1, 2, 3, 4}));
}

TEST(ReadTogether, NestedReadsDownloadThenAllWaitAtOnce) {
  std::latch all_waiting(12);

  const Status status = read_together(4, [&](std::size_t) {
    return read_together(3, [&](std::size_t) -> Status {
      before_download(thread_workers());
      all_waiting.arrive_and_wait();
      return Unit{};
    });
  });

  EXPECT_TRUE(status.ok());
}

TEST(ReadTogether, SeveralReadsFailThenTheFirstByNumberIsReported) {
  std::latch all_begun(4);

  const Status status = read_together(4, [&](std::size_t i) -> Status {
    before_download(thread_workers());
    all_begun.arrive_and_wait();
    if (i == 0) return Unit{};
    return Error(i == 1 ? ErrorCode::unavailable : ErrorCode::corrupt, "a read failed");
  });

  ASSERT_FALSE(status.ok());
  EXPECT_EQ(status.error().code(), ErrorCode::unavailable);
}

TEST(ReadTogether, AnotherThreadMeetsAnExceptionThenTheCallerGetsTheException) {
  std::latch both_begun(2);
  const auto read = [&](std::size_t i) -> Status {
    before_download(thread_workers());
    both_begun.arrive_and_wait();
    if (i == 1) std::vector<int>().at(i) = 0;
    return Unit{};
  };

  EXPECT_THROW(static_cast<void>(read_together(2, read).ok()), std::out_of_range);
}

TEST(ReadAhead, OnlyAfterADownloadThenItsPlanRunsOnce) {
  std::atomic<int> reads = 0;
  const auto plan = [&reads] {
    return ReadAhead::Reads(7, [&reads]() -> Status {
      ++reads;
      return Unit{};
    });
  };

  {
    const ReadAhead unused(plan);
  }
  EXPECT_EQ(reads, 0);
  {
    const ReadAhead used(plan);
    before_download(thread_workers());
    before_download(thread_workers());
  }
  EXPECT_EQ(reads, 7);
}

}  // namespace
}  // namespace braid::env
