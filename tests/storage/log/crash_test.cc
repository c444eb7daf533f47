// SPDX-License-Identifier: Apache-2.0
// Every acknowledged group survives every crash; at most the one in flight is there besides, whole;
// nothing that was ever shown goes away again.
//   BRAID_CRASH_SEEDS=100000  runs that many lives (2,000 otherwise)
//   BRAID_CRASH_SEED=n        runs that one
#include <cstdlib>
#include <iostream>

#include <gtest/gtest.h>

#include "crash_run.h"
#include "support/lying_file_system.h"
#include "support/tiers.h"

namespace braid::log {
namespace {

using env::LyingFileSystem;

std::uint64_t number_from_environment(const char* name, std::uint64_t otherwise) {
  const char* text = std::getenv(name);
  return text == nullptr ? otherwise : std::strtoull(text, nullptr, 10);
}

/// How many of the first lives the model finds fault with.
int faulty_lives(LyingFileSystem::Lie lie) {
  int faulty = 0;
  for (std::uint64_t seed = 1; seed <= 100; ++seed) {
    CrashRunCounts counts;
    const CrashRunOptions options{
        .seed = seed, .wrap = [lie](env::SimFileSystem& disk) -> std::unique_ptr<env::FileSystem> {
          return std::make_unique<LyingFileSystem>(disk, lie);
        }};
    if (!run_crashes(options, counts).empty()) ++faulty;
  }
  return faulty;
}

TEST(LogCrash, NothingAcknowledgedOrShownIsEverLost) {  // L3, L4, L5, L6, L9, L11, L13, L14
  const std::uint64_t one = number_from_environment("BRAID_CRASH_SEED", 0);
  const std::uint64_t first = one != 0 ? one : 1;
  const std::uint64_t last =
      one != 0 ? one
               : number_from_environment("BRAID_CRASH_SEEDS", test_support::sized(500U, 2'000U));
  CrashRunCounts counts;
  for (std::uint64_t seed = first; seed <= last; ++seed) {
    const std::string wrong = run_crashes({.seed = seed, .wrap = {}}, counts);
    ASSERT_EQ(wrong, "") << "replay with BRAID_CRASH_SEED=" << seed;
  }
  std::cout << last + 1 - first << " lives: " << counts.crashes << " power cuts, " << counts.kills
            << " kills, " << counts.groups_done << " groups done, " << counts.groups_unknown
            << " unknown of which " << counts.unknown_landed << " landed, " << counts.recoveries
            << " live recoveries, " << counts.own_recoveries << " by itself, " << counts.refused
            << " refused, " << counts.follower_looks << " looks by followers\n";
  if (one == 0) {
    EXPECT_GT(counts.crashes, last);
    EXPECT_GT(counts.unknown_landed, 0U);
    EXPECT_GT(counts.recoveries, 0U);
  }
}

TEST(LogCrash, TheModelNoticesADiskThatLiesAboutSync) {
  EXPECT_GT(faulty_lives(LyingFileSystem::Lie::kSync), 10);
}

TEST(LogCrash, TheModelNoticesADiskThatLiesAboutDirectories) {
  EXPECT_GT(faulty_lives(LyingFileSystem::Lie::kSyncDirectory), 10);
}

}  // namespace
}  // namespace braid::log
