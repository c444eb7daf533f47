// SPDX-License-Identifier: Apache-2.0
#include "engine/operations/text/load_meter.h"

#include <gtest/gtest.h>

namespace braid::ops {
namespace {

constexpr std::uint64_t kMiB = std::uint64_t{1} << 20U;
constexpr std::int64_t kSecondNs = 1'000'000'000;

TEST(LoadMeter, TellsRateAndRemainingTime) {
  const LoadMeter meter(200 * kMiB, 5 * kSecondNs);
  EXPECT_EQ(meter.line({50 * kMiB, 1'000}, 7 * kSecondNs),
            "[=====               ] 50 MiB, 25 MiB/s, 1000 rows, 0:06 left");
  EXPECT_EQ(meter.line({1 * kMiB, 7}, 6 * kSecondNs),
            "[                    ] 1 MiB, 1 MiB/s, 7 rows, 3:19 left");
  EXPECT_EQ(meter.line({200 * kMiB, 4'000}, 9 * kSecondNs), "4000 rows parsed, writing");
}

TEST(LoadMeter, PromisesNothingThatItCannotKnow) {
  const LoadMeter meter(std::nullopt, 0);
  EXPECT_EQ(meter.line({30 * kMiB, 9}, 3 * kSecondNs), "30 MiB, 10 MiB/s, 9 rows");
  EXPECT_EQ(meter.line({0, 0}, 0), "0 MiB, 0 MiB/s, 0 rows");
  EXPECT_EQ(LoadMeter(kMiB, 0).line({0, 0}, 0), "0 MiB, 0 MiB/s, 0 rows");
}

}  // namespace
}  // namespace braid::ops
