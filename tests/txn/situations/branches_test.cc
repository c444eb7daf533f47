// SPDX-License-Identifier: Apache-2.0
// Situations in which branches of other databases cost too much, or began where nobody had said.
#include "situation_fixture.h"
#include "support/mutation_fixture.h"

namespace braid::graph_test {
namespace {

std::string schema_of(int types) {
  std::string schema = kSchema;
  for (int i = 0; i < types; ++i) schema += fmt::format("node T{} {{ slug: String @key }}\n", i);
  return schema;
}

struct Cost {
  std::uint64_t records = 0;
  env::FileCounters files;
};

/// What making a branch costs, and deleting it, in a graph with so many types, rows and commits.
std::pair<Cost, Cost> costs_of(int types, int rows) {
  SimMachine machine;
  engine::CoreOptions options = small_options();
  options.log = {};
  options.maintenance.in_background = false;
  auto core = *engine::GraphCore::init(machine.env, kPath, schema_of(types), {}, options);
  for (int i = 0; i < rows; ++i) EXPECT_GOOD(put_item(*core, fmt::format("i{}", i), i));
  EXPECT_GOOD(handle_of(*core).create_branch("first", {}));  // remembers the actor's name
  const auto cost_of = [&](const auto& work) {
    const std::uint64_t records = core->log().tail().last.value;
    machine.files.reset_counters();
    EXPECT_GOOD(work());
    return Cost{core->log().tail().last.value - records, machine.files.counters()};
  };
  const Cost made = cost_of([&] { return handle_of(*core).create_branch("dev", {}); });
  return {made, cost_of([&] { return handle_of(*core).delete_branch("dev", {}); })};
}

// 11: 448 requests to the storage for a branch of a graph with 112 types and 58 rows, 1,281 later.
TEST(Situation11, ABranchCostsOneAppendAndOneSyncWhateverTheGraphHas) {
  const auto small = costs_of(1, 1);
  const auto large = costs_of(1'000, 100);

  for (const Cost& cost : {small.first, small.second, large.first, large.second}) {
    EXPECT_EQ(cost.records, 1U);
    EXPECT_EQ(cost.files.of(env::FileOperation::write), 1U);
    EXPECT_EQ(cost.files.of(env::FileOperation::sync), 1U);
    EXPECT_EQ(cost.files.of(env::FileOperation::stat), 1U);  // the segment has its name (L19)
    EXPECT_EQ(cost.files.total(), 3U);
  }
}

// 12: a branch that was acknowledged was gone after a crash, or began a little before the commit
// that had just been acknowledged.
TEST(Situation12, AnAcknowledgedBranchSurvivesACrashAndBeginsAtTheLastCommit) {
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    SimMachine machine(seed);
    auto core = *engine::GraphCore::init(machine.env, kPath, kSchema, {}, small_options());
    std::vector<CommitId> commits;
    for (int i = 0; i < 5; ++i) {
      const auto receipt = put_item(*core, "a", i);
      ASSERT_GOOD(receipt);
      commits.push_back(*receipt->commit);
      const auto made = handle_of(*core).create_branch(fmt::format("b{}", i), {});
      ASSERT_GOOD(made);
      EXPECT_EQ(made->commit, commits.back());
    }
    machine.files.crash(seed);
    core.reset();
    core = *engine::GraphCore::open(machine.env, kPath, small_options());

    for (int i = 0; i < 5; ++i) {
      const auto snapshot = core->snapshot(fmt::format("b{}", i));
      ASSERT_GOOD(snapshot);
      EXPECT_EQ((*snapshot)->branch().head->id, commits[static_cast<std::size_t>(i)]);
      EXPECT_EQ(count_of(**snapshot, "a"), i);
    }
    EXPECT_EQ(findings_of(handle_of(*core).verify()), "");
  }
}

}  // namespace
}  // namespace braid::graph_test
