// SPDX-License-Identifier: Apache-2.0
#include "base/util/visit.h"

#include <vector>

#include <gtest/gtest.h>

namespace braid::base {
namespace {

constexpr auto kOneToThree = [](const auto& visit) -> Status {
  for (const int number : {1, 2, 3}) BRAID_TRY(visit(number));
  return Unit{};
};

TEST(ScanUntil, VisitorStopsThenTheScanSucceeds) {
  std::vector<int> seen;

  const Result<bool> stopped = scan_until(kOneToThree, [&](int number) -> Result<Visit> {
    seen.push_back(number);
    return stop_if(number == 2);
  });

  ASSERT_TRUE(stopped);
  EXPECT_TRUE(*stopped);
  EXPECT_EQ(seen, (std::vector{1, 2}));
}

TEST(ScanUntil, VisitorContinuesThenTheScanIsNotStopped) {
  const Result<bool> stopped =
      scan_until(kOneToThree, [](int) -> Result<Visit> { return Visit::kContinue; });

  ASSERT_TRUE(stopped);
  EXPECT_FALSE(*stopped);
}

TEST(ScanUntil, VisitorIsCancelledThenTheScanFails) {
  const Result<bool> stopped = scan_until(kOneToThree, [](int) -> Result<Visit> {
    return Error(ErrorCode::cancelled, "the request was cancelled");
  });

  ASSERT_FALSE(stopped);
  EXPECT_EQ(stopped.error().code(), ErrorCode::cancelled);
}

}  // namespace
}  // namespace braid::base
