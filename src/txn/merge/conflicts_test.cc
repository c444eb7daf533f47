// SPDX-License-Identifier: Apache-2.0
#include "txn/merge/conflicts.h"

#include <gtest/gtest.h>

namespace braid::merge {
namespace {

/// The list gets an eighth of this, which holds fewer than 400 conflicts.
constexpr std::uint64_t kWorkingBytes = std::uint64_t{1} << 20U;
constexpr std::size_t kMany = 2'000;

MergeConflict conflict_of_row(std::size_t row) { return {.type = "T", .row = std::to_string(row)}; }

void report_rows(Conflicts& conflicts, std::size_t count) {
  conflicts.limit_memory(kWorkingBytes);
  for (std::size_t row = 0; row < count; ++row) conflicts.report(conflict_of_row(row));
}

MergeResult result_of(Conflicts&& conflicts) {
  MergeResult result;
  std::move(conflicts).finish(result);
  return result;
}

TEST(Conflicts, StrategyDecidesFewThenAllAreListed) {
  const Resolutions none;
  Conflicts conflicts(MergeStrategy::kOurs, none);

  report_rows(conflicts, 100);

  const MergeResult result = result_of(std::move(conflicts));
  EXPECT_EQ(result.conflicts.size(), 100U);
  EXPECT_EQ(result.unlisted_conflicts, 0U);
}

TEST(Conflicts, StrategyDecidesManyTwiceThenEachCountsOnceInBoundedMemory) {
  const Resolutions none;
  Conflicts conflicts(MergeStrategy::kTheirs, none);

  report_rows(conflicts, kMany);
  report_rows(conflicts, kMany);

  EXPECT_LE(conflicts.take_new_bytes(), kWorkingBytes / 4);
  const MergeResult result = result_of(std::move(conflicts));
  ASSERT_FALSE(result.conflicts.empty());
  EXPECT_EQ(result.conflicts.front().row, "0");
  EXPECT_EQ(result.conflicts.size() + result.unlisted_conflicts, kMany);
}

TEST(Conflicts, UnlistedOneTurnsOutUnresolvedThenItIsListed) {
  const Resolutions none;
  Conflicts conflicts(MergeStrategy::kTheirs, none);
  report_rows(conflicts, kMany);
  MergeConflict last = conflicts.resolved(conflict_of_row(kMany - 1));
  last.resolution.reset();

  conflicts.add(last);

  EXPECT_FALSE(conflicts.are_all_resolved());
  const MergeResult result = result_of(std::move(conflicts));
  EXPECT_EQ(result.conflicts.back(), last);
  EXPECT_EQ(result.conflicts.size() + result.unlisted_conflicts, kMany);
}

TEST(Conflicts, NoStrategyThenAllAreListed) {
  const Resolutions none;
  Conflicts conflicts(MergeStrategy::kFail, none);

  report_rows(conflicts, kMany);

  EXPECT_EQ(result_of(std::move(conflicts)).conflicts.size(), kMany);
}

}  // namespace
}  // namespace braid::merge
