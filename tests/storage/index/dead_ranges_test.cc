// SPDX-License-Identifier: Apache-2.0
// Index lookups among many entries of updated and deleted rows.
#include <cstdlib>
#include <map>
#include <random>
#include <set>

#include "braid/schemaless.h"
#include "task_graph.h"

namespace braid::graph_test {
namespace {

using DeadEntries = TaskGraph;

TEST_F(DeadEntries, OfAQueueThenAreNotReadAgainAfterEachCommit) {
  init();
  create(1000, 1400);
  create(1400, 1600);
  for (int begin = 1000; begin < 1600; begin += 200) remove(begin, begin + 200);
  ASSERT_TRUE(find(by("state", {1})).ids.empty());

  for (int k = 1600; k < 1660; ++k) {
    create(k, k + 1);
    index::Lookup lookup = by("state", {1});
    lookup.descending = k % 2 == 1;
    const LookupResult found = find(lookup);
    EXPECT_EQ(found.ids, std::vector{std::to_string(k)});
    EXPECT_LE(found.entries_read, 32U);
    remove(k, k + 1);
  }
}

TEST_F(DeadEntries, ThatWereFlushedThenAreNotReadByANewProcess) {
  init();
  for (int begin = 1000; begin < 1800; begin += 200) {
    create(begin, begin + 200);
    remove(begin, begin + 200);
  }
  ASSERT_GOOD(handle_of(*core_).optimize({}));
  create(1700, 1701);
  reopen();

  const LookupResult found = find(by("state", {1}));

  EXPECT_EQ(found.ids, std::vector<std::string>{"1700"});
  EXPECT_LE(found.entries_read, 400U);
}

// Most rows are deleted in runs, and single rows come back in the middle of them.
class DeadEntryModel : public TaskGraph, public testing::WithParamInterface<bool> {
 protected:
  using States = std::map<std::string, int>;

  int below(std::size_t end) { return static_cast<int>(random_() % end); }

  Result<Receipt> write(const std::string& branch, States& states) {
    const bool removes = below(5) < 2;
    const int count = removes || below(4) == 0 ? 20 + below(60) : 1;
    const int state = below(2);
    std::vector<GraphOperation> operations;
    for (int k = 100 + below(80), end = k + count; k < end; ++k) {
      const std::string id = std::to_string(k);
      if (states.erase(id) > 0) operations.emplace_back(RemoveNode{{id}});
      if (removes) continue;
      operations.emplace_back(AddNode{{"Task"}, {{"k", id}, {"state", state}, {"u", k}}, id});
      states[id] = state;
    }
    WriteOptions options;
    options.branch = branch;
    return operations.empty() ? Receipt() : handle_of(*core_).apply(operations, options);
  }

  void check(const table::Image& image, const States& states) {
    const int kind = below(4);
    index::Lookup lookup = kind < 2 ? by("state", {kind}) : by(kind == 2 ? "k" : "u");
    lookup.descending = below(2) == 0;
    std::multiset<std::string> expected;
    for (const auto& [id, state] : states) {
      if (kind >= 2 || state == kind) expected.insert(id);
    }
    const auto first = look_up(image, core_->fragments().indexes(), lookup, 1);
    const auto found = look_up(image, core_->fragments().indexes(), lookup);
    ASSERT_GOOD(found);
    EXPECT_EQ(first->ids.empty(), expected.empty());
    EXPECT_EQ(std::multiset(found->ids.begin(), found->ids.end()), expected);
  }

  std::mt19937 random_{5};  // NOLINT(bugprone-random-generator-seed): repeatable
};

// I9. BRAID_INDEX_STEPS sets the length of the history.
TEST_P(DeadEntryModel, OnBranchesAndOldSnapshotsThenNoLiveRowIsSkipped) {
  options_.inline_budget.rows_max = 70;
  init(GetParam() ? kSchemaless
                  : "node Task { k: String @key  state: I64 @index  u: I64 @unique }");
  std::vector<std::pair<std::string, States>> branches = {{"main", {}}};
  std::vector<std::pair<table::Image, States>> past;
  const char* const wanted = std::getenv("BRAID_INDEX_STEPS");
  const std::uint64_t steps = wanted == nullptr ? 150 : std::strtoull(wanted, nullptr, 10);
  for (std::uint64_t step = 1; step <= steps && !HasFailure(); ++step) {
    SCOPED_TRACE(step);
    auto& [name, states] = branches.rbegin()[below(std::min<std::size_t>(2, branches.size()))];
    ASSERT_GOOD(write(name, states));
    past.emplace_back(head(name), states);
    check(head(name), states);
    const auto& [image, then] =
        past[past.size() - 1 - (random_() % std::min<std::size_t>(8, past.size()))];
    check(image, then);
    if (step % 70 == 0) {
      ASSERT_GOOD(handle_of(*core_).optimize({}));
    } else if (step % 45 == 0) {
      ASSERT_GOOD(handle_of(*core_).create_branch(fmt::format("fork{}", step), {.from = name}));
      branches.emplace_back(fmt::format("fork{}", step), States(states));
    }
  }
}
INSTANTIATE_TEST_SUITE_P(Schemaless, DeadEntryModel, testing::Bool());

}  // namespace
}  // namespace braid::graph_test
