// SPDX-License-Identifier: Apache-2.0
// Whole graphs with several clients at once, whose order a seed decides, as it does what their disk
// loses and when their process dies.
//   BRAID_SIM_SEEDS=100000  runs that many universes (2,000 otherwise)
//   BRAID_SIM_ROCKS=20000   as many with the real state, of RocksDB (100 otherwise)
//   BRAID_SIM_FIRST=n       begins with that one: many universes, piece by piece
//   BRAID_SIM_SEED=n        runs that one
#include "txn/sim/universe.h"

#include <cstdlib>
#include <iostream>

#include <gtest/gtest.h>

#include "support/tiers.h"

namespace braid::sim {
namespace {

std::uint64_t number_from_environment(const char* name, std::uint64_t otherwise) {
  const char* text = std::getenv(name);
  return text == nullptr ? otherwise : std::strtoull(text, nullptr, 10);
}

std::string told(const std::map<Check, std::string>& findings) {
  std::string out;
  for (const auto& [check, finding] : findings) {
    out += std::string(name_of(check)) + ": " + finding + "\n";
  }
  return out;
}

/// So many universes, from `plan.seed` on. One that fails is run again, for its story; but with
/// RocksDB it might go another way then.
Tally run(Plan plan, std::uint64_t count) {
  const bool prints_stories = plan.tells_story;
  plan.tells_story = prints_stories || plan.has_real_state;
  Tally tally;
  for (const std::uint64_t after = plan.seed + count; plan.seed < after; ++plan.seed) {
    const End end = Universe(plan, tally).run();
    if (prints_stories) std::cout << end.story << "trace: " << end.trace << "\n";
    if (end.findings.empty()) continue;
    plan.tells_story = true;
    ADD_FAILURE() << (end.story.empty() ? Universe(plan, tally).run().story : end.story) << "seed "
                  << plan.seed << "\n"
                  << told(end.findings);
    break;
  }
  for (const auto& [what, times] : tally) std::cout << what << ": " << times << "\n";
  return tally;
}

TEST(Universe, ClientsAtOnceOnAFailingMachineSeeOneHistory) {
  const std::uint64_t one = number_from_environment("BRAID_SIM_SEED", 0);
  const std::uint64_t first = one != 0 ? one : number_from_environment("BRAID_SIM_FIRST", 1);
  const std::uint64_t count =
      one != 0 ? 1 : number_from_environment("BRAID_SIM_SEEDS", test_support::sized(500U, 2'000U));
  Tally tally = run({.seed = first, .tells_story = one != 0}, count);
  if (count < 2'000) return;
  for (const char* const what : {"branches deleted",
                                 "branches made",
                                 "changes of nothing",
                                 "commits",
                                 "faults of the disk",
                                 "folds and cleanups",
                                 "followed",
                                 "graphs made",
                                 "kills",
                                 "power cuts",
                                 "reads",
                                 "refused: constraint_violation",
                                 "refused: key_conflict",
                                 "refused: outcome_unknown",
                                 "refused: precondition_failed",
                                 "refused: read_set_changed",
                                 "refused: stale_fence",
                                 "refused: stale_version",
                                 "replayed",
                                 "wrong clocks"}) {
    EXPECT_GT(tally[what], 0U) << what;
  }
}

TEST(Universe, StateOfRocksDbIsBroughtUpToDateAfterEveryDeath) {
  const std::uint64_t one = number_from_environment("BRAID_SIM_SEED", 0);
  const std::uint64_t first = one != 0 ? one : number_from_environment("BRAID_SIM_FIRST", 1);
  const std::uint64_t count = one != 0 ? 1 : number_from_environment("BRAID_SIM_ROCKS", 100);
  Tally tally = run({.seed = first, .has_real_state = true, .tells_story = one != 0}, count);
  if (count < 100) return;
  EXPECT_GT(tally["checkpoints tried as the state"], 0U);
  EXPECT_GT(tally["deaths with a lagging state"], 0U);
}

TEST(Universe, SameSeedHasTheSameCourse) {
  Tally tally;
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    const End first = Universe({.seed = seed}, tally).run();
    const End second = Universe({.seed = seed}, tally).run();
    EXPECT_EQ(first.trace, second.trace) << seed;
  }
}

}  // namespace
}  // namespace braid::sim
