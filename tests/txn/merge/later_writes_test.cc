// SPDX-License-Identifier: Apache-2.0
// A write that lands between the plan of a merge or revert and its commit counts as an earlier one.
#include <thread>

#include "support/deadline.h"
#include "support/signal_fixture.h"
#include "txn/merge/bulk_fixture.h"

namespace braid::graph_test {
namespace {

constexpr const char* kFindBin = "MERGE (:Item {slug: 'bin', count: 0})";
constexpr const char* kDeleteBin = "MATCH (b:Item {slug: 'bin'}) DELETE b";

/// Sets the note of one item, if another has none.
std::string note_unless(const char* noted, const char* other) {
  return fmt::format(
      "MATCH (a:Item {{slug: '{}'}}), (b:Item {{slug: '{}'}}) WHERE b.note IS NULL "
      "SET a.note = 'taken'",
      noted, other);
}

/// The parameter says whether the merge is one in bulk.
class LaterWrite : public testing::TestWithParam<bool> {
 protected:
  void SetUp() override {
    ASSERT_GOOD(put_rows(graph(), "main", item("bin", 0) + item("dock", 0)));
    ASSERT_GOOD(graph().create_branch("side"));
    if (GetParam()) ASSERT_GOOD(put_rows(graph(), "side", many_items(0, 10)));
  }

  Graph graph() const { return handle_of(*staging_.core); }

  void write(const std::string& statement) {
    MutateOptions options;
    options.language = Language::kCypher;
    options.actor = "other";
    EXPECT_GOOD(graph().execute(statement, {}, options));
  }

  /// The statement is decided before `revise` plans, and becomes visible only afterwards.
  Result<MergeResult> beside(const std::string& statement,
                             const std::function<Result<MergeResult>()>& revise) {
    std::optional<Result<MergeResult>> result;
    if (GetParam()) {
      env::Failpoints& points = staging_.core->failpoints();
      points.arm(env::Failpoint::staging_after_arm, [&]() -> Status {
        points.disarm(env::Failpoint::staging_after_arm);
        write(statement);
        return Unit{};
      });
      return revise();
    }
    env::HeldAt held(staging_.core->failpoints(), env::Failpoint::commit_before_append);
    std::thread writes([&] { write(statement); });
    held.wait();
    std::thread revises([&] { result.emplace(revise()); });
    {
      const write::Gateway gateway = *staging_.core->enter(write::Method::load, {});
      spin_while([&] { return gateway->waiting() < 1; });
    }
    held.let_go_on();
    writes.join();
    revises.join();
    return std::move(result).value_or(Error(ErrorCode::internal, "the thread has not run"));
  }

  std::vector<MergeConflict::Kind> conflicts(const std::string& theirs, const std::string& ours) {
    std::vector<MergeConflict::Kind> kinds;
    EXPECT_GOOD(run_cypher(graph(), theirs, "side"));
    const auto merged = beside(ours, [&] { return graph().merge("side"); });
    EXPECT_GOOD(merged);
    if (!merged) return kinds;
    for (const MergeConflict& conflict : merged->conflicts) kinds.push_back(conflict.kind);
    return kinds;
  }

  StagingGraph staging_{Confirms::all};
};

INSTANTIATE_TEST_SUITE_P(SmallOrBulk, LaterWrite, testing::Bool());

TEST_P(LaterWrite, ThatFindsARowConflictsWithItsDeletion) {
  EXPECT_EQ(conflicts(kDeleteBin, kFindBin), std::vector{MergeConflict::Kind::kDeleteVsUpdate});
  EXPECT_EQ(count_matches(graph(), "(:Item {slug: 'bin'})"), 1);
}

TEST_P(LaterWrite, ThatDeletesARowConflictsWithItsFinder) {
  ASSERT_GOOD(put_rows(graph(), "side", item("new", 0)));
  EXPECT_EQ(conflicts(kFindBin, kDeleteBin), std::vector{MergeConflict::Kind::kDeleteVsUpdate});
}

TEST_P(LaterWrite, ThatIsStaleConflictsWithAStaleSource) {
  EXPECT_EQ(conflicts(note_unless("bin", "dock"), note_unless("dock", "bin")),
            std::vector{MergeConflict::Kind::kStale});
  EXPECT_EQ(count_matches(graph(), "(:Item {note: 'taken'})"), 1);
}

TEST_P(LaterWrite, OfOtherRowsLetsTheMergeCommit) {
  EXPECT_TRUE(conflicts(note_unless("bin", "dock"), "MERGE (:Item {slug: 'x', count: 1})").empty());
  EXPECT_EQ(count_matches(graph(), "(:Item {note: 'taken'})"), 1);
}

TEST_P(LaterWrite, ThatFindsARowKeepsItInARevert) {
  ASSERT_GOOD(put_rows(graph(), "main", item("new", 0) + many_items(20, GetParam() ? 30 : 20)));
  const std::string statement = "MERGE (:Item {slug: 'new', count: 0})";
  ASSERT_GOOD(beside(statement, [&] { return graph().revert("HEAD"); }));
  EXPECT_EQ(count_matches(graph(), "(:Item {slug: 'new'})"), 1);
}

}  // namespace
}  // namespace braid::graph_test
