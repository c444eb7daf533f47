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
            "reading [=====               ] 50 of 200 MiB, 0:06 left");
  EXPECT_EQ(progress_line({"reading", kBytes, kMiB / 2, kMiB}, kSecondNs),
            "reading [==========          ] 512 of 1024 KiB, 0:01 left");
  EXPECT_EQ(progress_line({"writing", kRows, 10, 2'000}, kSecondNs),
            "writing [                    ] 10 of 2000 rows, 3:19 left");
  EXPECT_EQ(progress_line({"writing", kRows, 9, 8}, kSecondNs),
            "writing [====================] 8 of 8 rows");
}

TEST(ProgressLine, WorkFromBeforeTheFirstLineDoesNotCountForTheRate) {
  EXPECT_EQ(progress_line({"text", Progress::Measure::kRows, 60, 100}, kSecondNs, 50),
            "text [============        ] 60 of 100 rows, 0:04 left");
}

TEST(ProgressLine, ALongStageLeavesTheBarOut) {
  EXPECT_EQ(
      progress_line({"committed, safe to interrupt; indexing text", Progress::Measure::kRows, 1, 4},
                    kSecondNs),
      "committed, safe to interrupt; indexing text 1 of 4 rows, 0:03 left");
}

TEST(ProgressLine, WithoutATotalOrARateEstimatesNothing) {
  using enum Progress::Measure;
  EXPECT_EQ(progress_line({"reading", kRows, 9}, 3 * kSecondNs), "reading 9 rows");
  EXPECT_EQ(progress_line({"reading", kRows, 0, 5}, kSecondNs),
            "reading [                    ] 0 of 5 rows");
  EXPECT_EQ(progress_line({"reading", kRows, 0, 0}, kSecondNs), "reading");
  EXPECT_EQ(progress_line({"reading", kRows, 2, 4}, 0),
            "reading [==========          ] 2 of 4 rows");
}

}  // namespace
}  // namespace braid::ops
