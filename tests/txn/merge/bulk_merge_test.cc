// SPDX-License-Identifier: Apache-2.0
// What a bulk merge costs, and what becomes of the files that it adopts.
#include <fstream>
#include <set>

#include "braid/backup.h"
#include "braid/caller.h"
#include "braid/erase.h"
#include "txn/merge/bulk_fixture.h"

namespace braid::graph_test {
namespace {

namespace fs = std::filesystem;

/// The branch `side` has loaded 5,000 items and one link.
class AdoptedFiles : public testing::Test {
 protected:
  void SetUp() override {
    ASSERT_GOOD(put_rows(graph_, "main", item("first", -1)));
    ASSERT_GOOD(graph_.create_branch("side"));
    ASSERT_GOOD(put_rows(graph_, "side", many_items(0, 5'000) + link("first", "i000007")));
  }

  std::vector<fs::path> files_with_links(std::uintmax_t links) const {
    std::vector<fs::path> found;
    for (const auto& entry :
         fs::recursive_directory_iterator(scratch_.path("g/objects/fragments"))) {
      if (entry.is_regular_file() && entry.hard_link_count() == links)
        found.push_back(entry.path());
    }
    return found;
  }

  ScratchDirectory scratch_;
  Graph graph_ = *Graph::init(scratch_.path("g"), kSchema);
};

TEST_F(AdoptedFiles, FastForwardThenNoFileIsWrittenAndHistoryHasTheRows) {
  const auto result = graph_.merge("side");

  ASSERT_GOOD(result);
  EXPECT_EQ(result->outcome, MergeResult::Outcome::kFastForward);
  EXPECT_EQ(result->changes, (std::vector<TypeChange>{{"Item", false, 5'000}, {"Link", true, 1}}));
  EXPECT_EQ(files_with_links(1).size(), 0U);
  EXPECT_EQ(graph_.show("main")->rows.size(), 5'001U);
  EXPECT_EQ(graph_.row_history({"Item", "i000007"})->entries.size(), 1U);
  auto caller = std::make_shared<Caller>();
  caller->rows = std::make_shared<RowPolicy>(RowPolicy{{{"Item", "row.count < 5"}}});
  EXPECT_EQ(count_matches(*graph_.as(caller), "(:Item)"), 6);
  EXPECT_EQ(count_matches(*graph_.as(caller), "()-[:Link]->()"), 0);
}

TEST_F(AdoptedFiles, TargetWroteOtherRowsAndAddedATypeThenNoFileIsWritten) {
  ASSERT_GOOD(put_rows(graph_, "main", item("i000100x", 1) + item("first", 2)));
  ASSERT_GOOD(graph_.apply_schema(std::string(kSchema) + "node Other { k: String @key }\n"));

  ASSERT_GOOD(graph_.merge("side"));

  EXPECT_EQ(files_with_links(1).size(), 0U);
  EXPECT_EQ(count_matches(graph_, "(:Item)"), 5'002);
}

TEST_F(AdoptedFiles, SourceDeletedAndCleanedUpThenTheRowsStayAndCanBeRestored) {
  ASSERT_GOOD(graph_.merge("side"));
  ASSERT_GOOD(graph_.delete_branch("side"));
  ASSERT_GOOD(put_rows(graph_, "main", item("last", 1)));

  ASSERT_GOOD(graph_.cleanup({.keep_commits = 1, .older_than_ms = {}}));
  ASSERT_GOOD(backup_graph(graph_, scratch_.path("backup")));
  ASSERT_GOOD(restore_graph(scratch_.path("backup"), scratch_.path("restored")));

  EXPECT_EQ(files_with_links(2).size(), 0U);
  EXPECT_EQ(count_matches(*Graph::open(scratch_.path("restored")), "(:Item)"), 5'002);
}

TEST_F(AdoptedFiles, RowErasedThenNeitherNameKeepsIt) {
  ASSERT_GOOD(graph_.merge("side"));
  const std::vector<fs::path> shared = files_with_links(2);

  ASSERT_GOOD(erase(graph_, {.row = RowName{"Item", "i000007"}}));

  ASSERT_EQ(shared.size(), 4U);
  for (const fs::path& file : shared) EXPECT_FALSE(fs::exists(file));
  EXPECT_EQ(count_matches(graph_, "(:Item)"), 5'000);
}

TEST_F(AdoptedFiles, DamagedThenTheMergeFails) {
  const fs::path file = std::ranges::max(files_with_links(1), {},
                                         [](const fs::path& path) { return fs::file_size(path); });
  std::fstream(file, std::ios::in | std::ios::out)
          .seekp(static_cast<std::streamoff>(fs::file_size(file) / 2))
      << "damage";

  EXPECT_EQ(code_of(graph_.merge("side")), ErrorCode::corrupt);
  EXPECT_EQ(count_matches(graph_, "(:Item)"), 1);
}

TEST_F(AdoptedFiles, RowWrittenAgainThenTheFileIsStreamedWithoutHoldingItsRows) {
  ASSERT_GOOD(put_rows(graph_, "side", item("i000007", 70)));
  auto caller = std::make_shared<Caller>();
  caller->memory = std::make_shared<MemoryPool>(2'500'000);

  ASSERT_GOOD(graph_.as(caller)->merge("side"));

  EXPECT_EQ(count_of(graph_, "i000007"), 70);
  EXPECT_EQ(findings_of(graph_.verify()), "");
}

/// A merge of `side` adopts five items and a link, and writes one item.
void prepare_side(StagingGraph& staging) {
  Graph graph = handle_of(*staging.core);
  ASSERT_GOOD(graph.create_branch("side"));
  ASSERT_GOOD(put_rows(graph, "side", many_items(0, 5) + link("first", "i000002")));
  ASSERT_GOOD(put_rows(graph, "side", item("small", 1)));
}

TEST(BulkMerge, PowerCutAtAnyCallThenAllOrNothingAndARetryMergesOnce) {
  MergeOptions options;
  options.key = "merge";
  options.delete_source = true;
  for (std::uint64_t calls = 0; !HasFailure(); ++calls) {
    SCOPED_TRACE(calls);
    StagingGraph staging(Confirms::all);
    prepare_side(staging);
    staging.machine.files.halt_after(calls);
    const bool is_acknowledged = handle_of(*staging.core).merge("side", options).ok();
    staging.crash_and_open();

    Graph graph = handle_of(*staging.core);
    const bool is_merged = graph.branches()->size() == 1;
    EXPECT_TRUE(is_merged || !is_acknowledged);
    EXPECT_EQ(count_matches(graph, "(:Item)"), is_merged ? 7 : 1);
    const auto retried = graph.merge("side", options);
    ASSERT_GOOD(retried);
    EXPECT_EQ(retried->receipt->replayed, is_merged);
    EXPECT_EQ(count_matches(graph, "(:Item)"), 7);
    EXPECT_EQ(findings_of(graph.verify()), "");
    if (is_acknowledged) break;
  }
}

TEST(BulkMerge, ConfirmedCherryPickKilledThenRecoveryPublishesTheAdoptedFiles) {
  StagingGraph staging(Confirms::all);
  prepare_side(staging);
  staging.die_at(env::Failpoint::staging_after_confirm);
  EXPECT_FALSE(handle_of(*staging.core).cherry_pick("side~1").ok());

  staging.crash_and_open();
  ASSERT_GOOD(staging.core->intents().end_all());

  EXPECT_EQ(count_matches(handle_of(*staging.core), "(:Item)"), 6);
  EXPECT_EQ(findings_of(handle_of(*staging.core).verify()), "");
}

TEST(BulkMerge, CommitThatMovedAnEdgeHasExpiredThenTheOldEndpointStillLosesIt) {
  StagingGraph staging(Confirms::none);
  Graph graph = handle_of(*staging.core);
  const auto link_from = [](const char* node) {
    return fmt::format(R"({{"edge":"Link","id":"e","from":"{}","to":"first","data":{{}}}})", node);
  };
  ASSERT_GOOD(put_rows(graph, "main", item("old", 1) + link_from("old")));
  ASSERT_GOOD(graph.create_branch("side"));
  ASSERT_GOOD(put_rows(graph, "side", many_items(0, 5) + link_from("first"), LoadMode::kReplace));
  ASSERT_GOOD(put_rows(graph, "side", item("later", 1)));
  ASSERT_GOOD(graph.cleanup({.keep_commits = 1, .older_than_ms = {}}));

  ASSERT_GOOD(graph.merge("side"));

  EXPECT_GOOD(run_cypher(graph, "MATCH (n:Item {slug: 'old'}) DETACH DELETE n"));
  EXPECT_EQ(count_matches(graph, "()-[:Link]->()"), 1);
}

/// Merges `side`, with `interrupt` after the first plan. Returns how many bulk writes began.
int count_bulk_writes(StagingGraph& staging, MergeResult::Outcome expected,
                      const std::function<void()>& interrupt, const MergeOptions& options = {}) {
  int begun = 0;
  staging.core->failpoints().arm(env::Failpoint::staging_after_arm, [&]() -> Status {
    if (++begun == 1) interrupt();
    return Unit{};
  });
  const auto result = handle_of(*staging.core).merge("side", options);
  staging.core->failpoints().disarm(env::Failpoint::staging_after_arm);
  EXPECT_TRUE(result && result->outcome == expected) << text_of(result);
  EXPECT_EQ(findings_of(handle_of(*staging.core).verify()), "");
  return begun;
}

TEST(BulkMerge, SmallMergeAndCommitMeanwhileThenNothingWaitsOrRepeats) {
  StagingGraph staging(Confirms::none);
  prepare_side(staging);
  Graph graph = handle_of(*staging.core);
  ASSERT_GOOD(graph.create_branch("other"));
  ASSERT_GOOD(put_rows(graph, "other", item("i000002x", 1)));

  const int begun = count_bulk_writes(staging, MergeResult::Outcome::kMerged, [&] {
    EXPECT_GOOD(graph.merge("other"));
    EXPECT_GOOD(put_rows(graph, "main", item("first", 2) + link("first", "first")));
  });

  EXPECT_EQ(begun, 1);
  EXPECT_EQ(count_matches(graph, "(:Item)"), 8);
}

TEST(BulkMerge, OrphanRepairedAndAnotherRowCommittedMeanwhileThenNothingRepeats) {
  StagingGraph staging(Confirms::none);
  prepare_side(staging);
  Graph graph = handle_of(*staging.core);
  ASSERT_GOOD(run_cypher(graph, "MATCH (n:Item) DELETE n"));
  MergeOptions options;
  options.strategy = MergeStrategy::kTheirs;
  const auto commit = [&] { EXPECT_GOOD(put_rows(graph, "main", item("other", 2))); };

  EXPECT_EQ(count_bulk_writes(staging, MergeResult::Outcome::kMerged, commit, options), 1);
  EXPECT_EQ(count_of(graph, "first"), 1);
}

TEST(BulkMerge, EndpointDeletedMeanwhileThenConflict) {
  StagingGraph staging(Confirms::none);
  prepare_side(staging);

  count_bulk_writes(staging, MergeResult::Outcome::kConflicts, [&] {
    EXPECT_GOOD(run_cypher(handle_of(*staging.core), "MATCH (n:Item) DELETE n"));
  });
}

TEST(BulkMerge, SourceMergedAndRevertedMeanwhileThenUpToDate) {
  StagingGraph staging(Confirms::none);
  prepare_side(staging);
  Graph graph = handle_of(*staging.core);

  count_bulk_writes(staging, MergeResult::Outcome::kAlreadyUpToDate, [&] {
    EXPECT_GOOD(graph.merge("side"));
    EXPECT_GOOD(graph.revert("main"));
  });

  EXPECT_EQ(count_matches(graph, "(:Item)"), 1);
}

TEST(BulkMerge, PlannedAgainThenTheSourceIsStillTheCommitOfTheCall) {
  StagingGraph staging(Confirms::none);
  prepare_side(staging);
  Graph graph = handle_of(*staging.core);
  MergeOptions options;
  options.strategy = MergeStrategy::kTheirs;
  const auto commit = [&] {
    EXPECT_GOOD(put_rows(graph, "main", item("i000002", 77)));
    EXPECT_GOOD(put_rows(graph, "side", item("later", 1)));
  };

  EXPECT_EQ(count_bulk_writes(staging, MergeResult::Outcome::kMerged, commit, options), 2);
  EXPECT_EQ(count_matches(graph, "(:Item {slug: 'later'})"), 0);
}

TEST(BulkMerge, RevertOfHeadIsPlannedAgainThenItUndoesTheCommitOfTheCall) {
  StagingGraph staging(Confirms::none);
  Graph graph = handle_of(*staging.core);
  ASSERT_GOOD(put_rows(graph, "main", many_items(0, 5)));
  bool has_committed = false;
  staging.core->failpoints().arm(env::Failpoint::staging_after_arm, [&]() -> Status {
    if (!std::exchange(has_committed, true))
      EXPECT_GOOD(put_rows(graph, "main", item("i000002", 77) + item("theirs", 1)));
    return Unit{};
  });
  MergeOptions options;
  options.strategy = MergeStrategy::kTheirs;

  ASSERT_GOOD(graph.revert("HEAD", options));

  EXPECT_EQ(count_matches(graph, "(:Item {slug: 'theirs'})"), 1);
  EXPECT_EQ(count_matches(graph, "(:Item {slug: 'i000001'})"), 0);
}

TEST(BulkMerge, AMergeRepeatsARowDuringALargeRevertThenTheRowStays) {
  StagingGraph staging(Confirms::none);
  Graph graph = handle_of(*staging.core);
  ASSERT_GOOD(graph.create_branch("side"));
  ASSERT_GOOD(put_rows(graph, "side", many_items(2, 3)));
  ASSERT_GOOD(put_rows(graph, "main", many_items(0, 5)));
  bool has_merged = false;
  staging.core->failpoints().arm(env::Failpoint::staging_after_arm, [&]() -> Status {
    if (!std::exchange(has_merged, true)) EXPECT_GOOD(graph.merge("side"));
    return Unit{};
  });

  ASSERT_GOOD(graph.revert("HEAD"));

  EXPECT_TRUE(has_merged);
  EXPECT_EQ(count_matches(graph, "(:Item {slug: 'i000002'})"), 1);
  EXPECT_EQ(count_matches(graph, "(:Item {slug: 'i000001'})"), 0);
}

TEST(BulkMerge, SourceDeletedAndCleanedUpMeanwhileThenTheTargetIsUnchanged) {
  StagingGraph staging(Confirms::none);
  prepare_side(staging);
  Graph graph = handle_of(*staging.core);
  staging.core->failpoints().arm(env::Failpoint::staging_after_arm, [&]() -> Status {
    EXPECT_EQ(code_of(erase(graph, {.row = RowName{"Item", "small"}})), ErrorCode::busy);
    EXPECT_GOOD(graph.delete_branch("side"));
    EXPECT_GOOD(graph.cleanup({.keep_commits = 1, .older_than_ms = {}}));
    return Unit{};
  });

  EXPECT_EQ(code_of(graph.merge("side")), ErrorCode::not_found);
  EXPECT_EQ(count_matches(graph, "(:Item)"), 1);
  EXPECT_EQ(findings_of(graph.verify()), "");
}

}  // namespace
}  // namespace braid::graph_test
