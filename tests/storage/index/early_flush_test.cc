// SPDX-License-Identifier: Apache-2.0
// Flushes that spare readers the unflushed rows, and plans that follow the sizes of tables.
#include "engine/statements/compiled_query.h"
#include "query/runtime/context.h"
#include "storage/table/written_rows.h"
#include "task_graph.h"

namespace braid::graph_test {
namespace {

class EarlyFlush : public TaskGraph {
 protected:
  EarlyFlush() {
    options_.maintenance.in_background = true;
    options_.maintenance.early_flush_rows = 16;
    init();
  }
  void pass_seconds(int seconds) {
    ASSERT_GOOD(core_->drain_state());
    for (int i = 0; i < seconds; ++i) {
      machine_.workers.run_until_idle();
      machine_.clock.advance_ms(1000);
    }
  }
  TableId tasks() { return head().schema().node_types()[0].id; }
  std::size_t unflushed(const std::string& branch = "main") {
    return table::unflushed_rows(head(branch), tasks(), {})->size();
  }
};

TEST_F(EarlyFlush, WhenWritesPauseThenOnlyBranchesWithManyRowsAreFlushed) {
  create(0, 10);
  ASSERT_GOOD(handle_of(*core_).create_branch("work", {}));
  create(10, 40, "work");

  pass_seconds(5);

  EXPECT_EQ(unflushed(), 10U);
  EXPECT_EQ(unflushed("work"), 0U);
}

TEST_F(EarlyFlush, WhileWritesGoOnThenWaitsHalfAMinute) {
  for (int second = 0; second < 36; ++second) {
    create(5 * second, 5 * second + 5);
    pass_seconds(1);
    EXPECT_TRUE(second >= 29 || head().fragments(tasks())->empty());
  }
  EXPECT_LE(unflushed(), 30U);
}

TEST_F(EarlyFlush, WhenEachProcessWritesOneRowThenOneOfThemFlushes) {
  for (int k = 0; k < 24; ++k) {
    create(k, k + 1);
    reopen();
  }
  EXPECT_LE(unflushed(), 8U);
  EXPECT_EQ(find(by("state", {1})).ids.size(), 24U);
  EXPECT_EQ(findings_of(handle_of(*core_).verify()), "");
}

TEST_F(EarlyFlush, AfterManyDeletesThenTheFragmentIsCompacted) {
  create(0, 300);
  remove(0, 200);

  pass_seconds(5);

  const auto fragments = *head().fragments(tasks());
  ASSERT_EQ(fragments.size(), 1U);
  EXPECT_EQ(fragments[0].pin->summary.rows, 100U);
}

TEST_F(EarlyFlush, AfterOverlappingBulkWritesThenReadersMergeNothing) {
  create(0, 300);
  create(300, 600);
  ASSERT_EQ(*table::FragmentRows::unmerged_rows(head(), tasks()), 300U);

  pass_seconds(5);

  EXPECT_EQ(*table::FragmentRows::unmerged_rows(head(), tasks()), 0U);
}

TEST_F(EarlyFlush, OfFewRowsAroundALargeBulkWriteThenKeepsTheNewestOfEach) {
  create(0, 10);
  remove(8, 10);
  ASSERT_GOOD(run("UNWIND range(5, 404) AS k MERGE (t:Task {k: k}) SET t.state = 2"));
  ASSERT_GOOD(run("MATCH (t:Task) WHERE t.k IN [6, 20] SET t.state = 3"));
  remove(30, 40);

  pass_seconds(5);

  ASSERT_EQ(unflushed(), 0U);
  EXPECT_EQ(find(by("state", {1})).ids.size(), 5U);
  EXPECT_EQ(find(by("state", {2})).ids.size(), 388U);
  EXPECT_EQ(find(by("state", {3})).ids.size(), 2U);
}

class CachedPlans : public TaskGraph {
 protected:
  std::shared_ptr<const algebra::Statement> plan() {
    constexpr const char* kText = "MATCH (t:Task) RETURN max(t.name)";
    EXPECT_GOOD(run(kText));
    const auto snapshot = *core_->snapshot("main");
    const auto query =
        *engine::queries_of(*core_).compile({kText, {}, Language::kCypher}, snapshot->catalog());
    return *query->plan(snapshot->source(), snapshot->root().layers, {machine_.clock},
                        datum::Budget(machine_.clock, {}));
  }
};

TEST_F(CachedPlans, AfterSmallCommitsAndTheirFlushThenAreReused) {
  init();
  create(0, 400);
  const auto first = plan();
  for (int k = 400; k < 420; ++k) {
    create(k, k + 1);
    EXPECT_EQ(plan(), first);
  }
  ASSERT_GOOD(handle_of(*core_).optimize({}));
  EXPECT_EQ(plan(), first);
}

TEST_F(CachedPlans, WhenUnflushedRowsHaveDoubledATableThenCountThem) {
  init();
  plan();
  for (int begin = 0; begin < 600; begin += 200) create(begin, begin + 200);

  EXPECT_EQ(plan()->relation.front().estimated_rows, 600);
}

}  // namespace
}  // namespace braid::graph_test
