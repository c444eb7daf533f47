// SPDX-License-Identifier: Apache-2.0
#include <gtest/gtest.h>

#include "engine/operations/progress_meter.h"

namespace braid::ops {
namespace {

constexpr std::uint64_t kMiB = std::uint64_t{1} << 20U;
constexpr std::int64_t kSecondNs = 1'000'000'000;

TEST(ProgressLine, WithATotalShowsABarAndTheTimeLeft) {
  using enum Progress::Measure;
  EXPECT_EQ(progress_line({"reading", kBytes, 50 * kMiB, 200 * kMiB}, 2 * kSecondNs),
            "reading [=====               ] 50 MiB, 0:06 left");
  EXPECT_EQ(progress_line({"writing", kRows, 10, 2'000}, kSecondNs),
            "writing [                    ] 10 rows, 3:19 left");
  EXPECT_EQ(progress_line({"writing", kRows, 9, 8}, kSecondNs),
            "writing [====================] 9 rows");
}

TEST(ProgressLine, WithoutATotalOrARateEstimatesNothing) {
  using enum Progress::Measure;
  EXPECT_EQ(progress_line({"reading", kRows, 9}, 3 * kSecondNs), "reading 9 rows");
  EXPECT_EQ(progress_line({"reading", kRows, 0, 5}, kSecondNs), "reading");
  EXPECT_EQ(progress_line({"reading", kRows, 2, 4}, 0), "reading [==========          ] 2 rows");
}

}  // namespace
}  // namespace braid::ops
