// SPDX-License-Identifier: Apache-2.0
// Bulk merges beside each other, small merges, commits and cleanups.
#include <thread>

#include "base/env/real.h"
#include "txn/merge/bulk_fixture.h"

namespace braid::graph_test {
namespace {

TEST(BulkMergeThreads, AllChangeOneRowThenAllCommitAndNoRowIsLost) {
  constexpr int kRounds = 5;
  const ScratchDirectory scratch;
  engine::CoreOptions core_options;
  core_options.inline_budget.rows_max = 3;
  Graph graph = engine::Handles::graph(
      *engine::GraphCore::init(env::real_env(), scratch.path("g"), kSchema, {}, core_options));
  ASSERT_GOOD(put_rows(graph, "main", item("shared", -1)));
  const auto merge_rounds = [&](int first, int rows) {
    MergeOptions options;
    options.strategy = MergeStrategy::kTheirs;
    options.delete_source = true;
    for (int next = first; next < first + kRounds * rows; next += rows) {
      const std::string branch = fmt::format("side-{}", next);
      EXPECT_GOOD(graph.create_branch(branch));
      EXPECT_GOOD(put_rows(graph, branch, many_items(next, next + rows)));
      // In every second round, the first file is rewritten instead of adopted.
      const std::string again = next % 200 == 0 ? item(fmt::format("i{:06}", next), -1) : "";
      EXPECT_GOOD(put_rows(graph, branch, item("shared", next) + again));
      EXPECT_GOOD(graph.merge(branch, options));
    }
  };

  {
    const std::jthread large(merge_rounds, 1'000, 100);
    const std::jthread other_large(merge_rounds, 2'000, 100);
    const std::jthread small(merge_rounds, 3'000, 1);
    for (int i = 0; i < 20; ++i) {
      EXPECT_GOOD(put_rows(graph, "main", many_items(i, i + 1)));
      if (i % 10 == 5) EXPECT_GOOD(graph.cleanup({.keep_commits = 3, .older_than_ms = {}}));
    }
  }

  EXPECT_EQ(count_matches(graph, "(:Item)"), 1 + 20 + kRounds * 201);
  EXPECT_EQ(findings_of(graph.verify()), "");
}

}  // namespace
}  // namespace braid::graph_test
