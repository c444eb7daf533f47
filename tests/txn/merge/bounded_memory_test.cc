// SPDX-License-Identifier: Apache-2.0
// Schema changes and merges of more rows than their memory limit holds.
#include "braid/caller.h"
#include "txn/merge/bulk_fixture.h"

namespace braid::graph_test {
namespace {

constexpr const char* kUniqueCount = "CREATE CONSTRAINT c FOR (i:Item) REQUIRE i.count IS UNIQUE";

std::string item_schema(const std::string& members, const std::string& card = "") {
  return "node Item {\n slug: String @key\n count: I64\n" + members +
         "\n}\nedge Link: Item -> Item " + card;
}

/// 1,000 items of 4 KB, and a handle that may take 3 MB.
class BoundedMemory : public testing::Test {
 protected:
  static constexpr int kRows = 1'000;

  void load(const std::string& schema) {
    graph_ = *Graph::init(scratch_.path("g"), schema);
    std::string rows;
    for (int i = 0; i < kRows; ++i) {
      rows += fmt::format(R"({{"type":"Item","id":"i{0:03}","data":)"
                          R"({{"slug":"i{0:03}","count":{0},"note":"{0}{1}"}}}})"
                          "\n",
                          i, std::string(4'000, 'x'));
    }
    ASSERT_GOOD(put_rows(graph(), "main", rows + link("i000", "i001")));
  }
  Graph graph() { return graph_.value(); }
  Graph limited() {
    auto caller = std::make_shared<Caller>();
    caller->memory = std::make_shared<MemoryPool>(3'000'000);
    return *graph().as(caller);
  }
  void TearDown() override { EXPECT_EQ(findings_of(graph().verify()), ""); }

  ScratchDirectory scratch_;
  std::optional<Graph> graph_;
};

TEST_F(BoundedMemory, EarlierConstraintDroppedThenTheLaterOneHolds) {
  load("schemaless");
  ASSERT_GOOD(run_cypher(limited(), "CREATE CONSTRAINT n FOR (i:Item) REQUIRE i.note IS UNIQUE"));
  ASSERT_GOOD(run_cypher(limited(), kUniqueCount));

  ASSERT_GOOD(run_cypher(limited(), "DROP CONSTRAINT n"));

  EXPECT_EQ(code_of(run_cypher(graph(), "CREATE (:Item {count: 999})")),
            ErrorCode::constraint_violation);
}

TEST_F(BoundedMemory, ConversionAndThenADefaultThenEveryRowHasIt) {
  load("schemaless");
  SchemaOptions options;
  options.convert = true;

  ASSERT_GOOD(limited().apply_schema(item_schema("note: String", "@card(0..1)"), options));
  ASSERT_GOOD(limited().apply_schema(item_schema("note: String\n size: I32 = 7")));

  EXPECT_EQ(count_matches(graph(), "(:Item {size: 7})"), kRows);
  EXPECT_EQ(count_matches(graph(), "({count: 0})-[:Link]->({count: 1})"), 1);
}

TEST_F(BoundedMemory, EveryRowIsInvalidThenAllAreCountedAndTheFirstListed) {
  load(kSchema);

  const auto plan = limited().plan_schema(
      item_schema("note: String?\n size: I32\n same: I32 = 1 @unique", "@card(1..1)"));

  ASSERT_GOOD(plan);
  EXPECT_EQ(plan->violation_count, 1'000U + 1U + 999U);
  ASSERT_EQ(plan->violations.size(), 10U);
  EXPECT_EQ(plan->violations.back().id, "i009");
}

TEST_F(BoundedMemory, SidesChangedDifferentMembersOfAUniqueTupleThenMergedAndReverted) {
  load(item_schema("note: String?\n size: I64?\n @unique(count, size)"));
  ASSERT_GOOD(graph().create_branch("side"));
  ASSERT_GOOD(run_cypher(graph(), "MATCH (i:Item) SET i.size = 1", "side"));
  ASSERT_GOOD(run_cypher(graph(), "MATCH (i:Item) SET i.count = -1 - i.count"));

  ASSERT_GOOD(limited().merge("side"));
  EXPECT_EQ(count_matches(graph(), "(i:Item {size: 1}) WHERE i.count < 0"), kRows);
  ASSERT_GOOD(limited().revert("main"));
  EXPECT_EQ(count_matches(graph(), "(i:Item {size: 1})"), 0);
}

TEST_F(BoundedMemory, OthersWroteOtherRowsThenALargeCommitIsReverted) {
  load(kSchema);
  ASSERT_GOOD(graph().create_branch("side"));
  ASSERT_GOOD(run_cypher(graph(), "MATCH (i:Item) SET i.count = -1"));
  ASSERT_GOOD(run_cypher(graph(), "CREATE (:Item {slug: 'side', count: -1})", "side"));
  ASSERT_GOOD(run_cypher(graph(), "CREATE (:Item {slug: 'main', count: -1})"));
  ASSERT_GOOD(graph().merge("side"));

  ASSERT_GOOD(limited().revert("main~2"));
  EXPECT_EQ(count_matches(graph(), "(i:Item {count: -1})"), 2);
  EXPECT_EQ(limited().revert("main~3")->outcome, MergeResult::Outcome::kAlreadyUpToDate);
}

TEST_F(BoundedMemory, SmallCommitDeletedWideRowsThenReverted) {
  load(kSchema);
  ASSERT_GOOD(run_cypher(graph(), "MATCH (i:Item) WHERE i.count > 1 DELETE i"));

  const auto reverted = limited().revert("main");
  ASSERT_GOOD(reverted);
  EXPECT_EQ(count_matches(graph(), "(:Item)"), kRows);
}

TEST_F(BoundedMemory, WholeRowsDoNotFitThenTheRevertHoldsTheirChanges) {
  load(kSchema);
  ASSERT_GOOD(run_cypher(graph(), "MATCH (i:Item) SET i.count = -1"));
  ASSERT_GOOD(run_cypher(graph(), "MATCH (i:Item {slug: 'i005'}) SET i.note = 'later'"));

  const auto reverted = limited().revert("main~1");
  ASSERT_GOOD(reverted);
  EXPECT_EQ(count_matches(graph(), "(:Item {count: -1})"), 0);
  EXPECT_EQ(count_matches(graph(), "(:Item {note: 'later'})"), 1);
  EXPECT_EQ(count_matches(graph(), "(:Item)"), kRows);
}

TEST_F(BoundedMemory, SmallCommitDeletedWideRowsThenMerged) {
  load(kSchema);
  ASSERT_GOOD(graph().create_branch("side"));
  ASSERT_GOOD(run_cypher(graph(), "MATCH (i:Item) WHERE i.count > 1 DELETE i", "side"));

  ASSERT_GOOD(limited().merge("side"));

  EXPECT_EQ(count_matches(graph(), "(:Item)"), 2);
}

/// Runs a statement once, after a bulk write has been planned.
void write_meanwhile(StagingGraph& staging, const std::string& text) {
  const auto is_done = std::make_shared<bool>(false);
  staging.core->failpoints().arm(env::Failpoint::staging_after_arm, [=, &staging]() -> Status {
    if (std::exchange(*is_done, true)) return Unit{};
    EXPECT_GOOD(run_cypher(handle_of(*staging.core), text));
    return Unit{};
  });
}

TEST(StreamedMerge, CombinedTupleTakenMeanwhileThenConflict) {
  StagingGraph staging(Confirms::none, item_schema("size: I64?\n @unique(count, size)").c_str());
  Graph graph = handle_of(*staging.core);
  ASSERT_GOOD(put_rows(graph, "main", many_items(2, 7)));
  ASSERT_GOOD(graph.create_branch("side"));
  ASSERT_GOOD(run_cypher(graph, "MATCH (i:Item) SET i.size = 1", "side"));
  ASSERT_GOOD(put_rows(graph, "main", item("first", 50)));
  write_meanwhile(staging, "CREATE (:Item {slug: 'late', count: 50, size: 1})");

  EXPECT_EQ(graph.merge("side")->outcome, MergeResult::Outcome::kConflicts);
}

TEST(StreamedSchemaChange, DuplicateCommittedMeanwhileThenRefused) {
  StagingGraph staging(Confirms::none);
  Graph graph = handle_of(*staging.core);
  ASSERT_GOOD(put_rows(graph, "main", many_items(2, 7)));
  const auto files = staging.files();
  write_meanwhile(staging, "CREATE (:Item {slug: 'late', count: 3})");

  EXPECT_EQ(code_of(run_cypher(graph, kUniqueCount)), ErrorCode::constraint_violation);
  EXPECT_EQ(staging.files(), files);
}

TEST(StreamedSchemaChange, RowUpdatedMeanwhileThenItsValueIsKeptAndIndexed) {
  StagingGraph staging(Confirms::none);
  Graph graph = handle_of(*staging.core);
  ASSERT_GOOD(put_rows(graph, "main", many_items(2, 7)));
  write_meanwhile(staging, "MATCH (i:Item {slug: 'first'}) SET i.count = 50");

  ASSERT_GOOD(run_cypher(graph, kUniqueCount));

  EXPECT_EQ(code_of(put_rows(graph, "main", item("late", 50))), ErrorCode::constraint_violation);
}

TEST(StreamedSchemaChange, PowerCutAtAnyCallThenAllOrNothingAndARetryAppliesOnce) {
  const std::string schema = item_schema("note: String = \"none\"\n @unique(count)");
  SchemaOptions options;
  options.key = "change";
  for (std::uint64_t calls = 0; !HasFailure(); ++calls) {
    SCOPED_TRACE(calls);
    StagingGraph staging(Confirms::all);
    ASSERT_GOOD(put_rows(handle_of(*staging.core), "main", many_items(2, 7)));
    staging.machine.files.halt_after(calls);
    const bool is_acknowledged = handle_of(*staging.core).apply_schema(schema, options).ok();
    staging.crash_and_open();

    Graph graph = handle_of(*staging.core);
    const std::int64_t filled = count_matches(graph, "(:Item {note: 'none'})");
    const auto retried = graph.apply_schema(schema, options);
    ASSERT_GOOD(retried);
    EXPECT_TRUE(retried->receipt.replayed || !is_acknowledged);
    EXPECT_EQ(filled, retried->receipt.replayed ? 6 : 0);
    EXPECT_EQ(code_of(put_rows(graph, "main", item("late", 3))), ErrorCode::constraint_violation);
    EXPECT_EQ(findings_of(graph.verify()), "");
    if (is_acknowledged) break;
  }
}

}  // namespace
}  // namespace braid::graph_test
