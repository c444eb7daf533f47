// SPDX-License-Identifier: Apache-2.0
// What each kind of change asks of the disk and of the state, on each route. The numbers follow
// from the protocol, as said beside them; docs/decisions/0013-intents.md promises those of the log.
#include "base/env/file_system.h"
#include "storage/state/memory_state.h"
#include "support/graph_fixture.h"

namespace braid::graph_test {
namespace {

constexpr const char* kPath = "/g";

struct Cost {
  /// One for each group, as is its sync.
  std::uint64_t log_writes = 0;
  /// Of files, the log's too.
  std::uint64_t syncs = 0;
  /// Of directories, but for those in which folders were made: once for each of 256.
  std::uint64_t name_syncs = 0;
  /// Nothing else is opened.
  std::uint64_t files_made = 0;
  /// One for each key or range that is looked for.
  std::uint64_t state_reads = 0;
  friend bool operator==(const Cost&, const Cost&) = default;
  friend std::ostream& operator<<(std::ostream& out, const Cost& cost) {
    return out << cost.log_writes << " log writes, " << cost.syncs << " syncs, " << cost.name_syncs
               << " syncs of names, " << cost.files_made << " files, " << cost.state_reads
               << " state reads";
  }
};

struct Size {
  int types = 3;
  /// Of history.
  int commits = 0;
  friend std::ostream& operator<<(std::ostream& out, const Size& size) {
    return out << size.types << " types, " << size.commits << " commits";
  }
};

/// BRAID_COMMITS: how many make a long history; 1,000 otherwise.
int many_commits() {
  const char* const wanted = std::getenv("BRAID_COMMITS");
  return wanted == nullptr ? 1'000 : std::atoi(wanted);
}

/// Changes of more than three rows are staged. All that is done once only has been done, all
/// effects are in the state, and nothing runs in the background.
class OperationCounts : public testing::TestWithParam<Size> {
 protected:
  void SetUp() override {
    std::string schema = kSchema;
    for (int i = 2; i < GetParam().types; ++i) {
      schema += fmt::format("node Other{} {{ slug: String @key }}\n", i);
    }
    schema += "edge Tie: Other2 -> Other2 { weight: I64 }\n";
    engine::CoreOptions options = manual_options();
    options.log = {};
    // No segment ends here.
    options.log.segment_bytes_min += 2 * 4096 * static_cast<std::uint64_t>(GetParam().commits);
    options.log.segment_bytes_max = options.log.segment_bytes_min;
    options.inline_budget.rows_max = 3;
    choose_route(options);
    auto made = engine::GraphCore::init(machine_.env, kPath, schema, {}, options);
    ASSERT_GOOD(made);
    core_ = *std::move(made);
    for (int i = 0; i < GetParam().commits; ++i) {
      const auto row = fmt::format(R"({{"type":"Other2","data":{{"slug":"{}"}}}})", i);
      ASSERT_GOOD(handle_of(*core_).load(rows_of(row), keyed(fresh_key())));
      if (i % 1'000 == 0) ASSERT_GOOD(core_->drain_state());
    }
    ASSERT_GOOD(handle_of(*core_).load(rows_of(items("old", 4)), keyed("old")));
    ASSERT_GOOD(handle_of(*core_).load(rows_of(item("a", 1)), keyed("a")));
    machine_.files.set_hook([this](env::FileOperation operation, std::string_view path) {
      const bool is_log = path.find("/log/") != std::string_view::npos;
      if (is_log && operation == env::FileOperation::write) ++log_writes_;
    });
  }

  virtual void choose_route(engine::CoreOptions& /*options*/) const {}

  /// From `a` to so many of the old items.
  static std::string links(int count) {
    std::string text;
    for (int i = 0; i < count; ++i) text += link("a", "old" + std::to_string(i));
    return text;
  }
  static std::string items(const std::string& prefix, int count, std::int64_t value = 0) {
    std::string text;
    for (int i = 0; i < count; ++i) text += item(prefix + std::to_string(i), value);
    return text;
  }

  /// Of a change that succeeds.
  template <class Change>
  Cost cost_of(const Change& change) {
    EXPECT_GOOD(core_->drain_state());
    const std::size_t files = count_files(kPath);
    const std::uint64_t reads = state().reads();
    log_writes_ = 0;
    machine_.files.reset_counters();
    EXPECT_GOOD(change());
    const env::FileCounters counters = machine_.files.counters();
    const std::size_t made = count_files(kPath) - files;
    EXPECT_EQ(counters.of(env::FileOperation::open), made);
    return {log_writes_, counters.of(env::FileOperation::sync),
            counters.of(env::FileOperation::sync_directory) -
                counters.of(env::FileOperation::create_directory),
            made, state().reads() - reads};
  }
  /// Leaves out the one read by which every load learns that no source has stored options.
  Cost cost_of_load(std::vector<LoadSource> sources, const LoadOptions& options) {
    Cost cost = cost_of([&] { return handle_of(*core_).load(std::move(sources), options); });
    --cost.state_reads;
    return cost;
  }
  Cost cost_of_load(const std::string& text, LoadMode mode) {
    return cost_of_load(rows_of(text), keyed(fresh_key(), mode));
  }
  Cost cost_of_mutation(const std::string& statements) {
    MutateOptions options;
    options.key = fresh_key();
    options.actor = "tester";
    return cost_of(
        [&] { return handle_of(*core_).mutate("query q() { " + statements + " }", {}, options); });
  }
  /// Of inserting, updating and deleting so many edges of one node, each by one mutation. `route`
  /// has all but the reads of rows. What is updated and deleted was written inline.
  void expect_of_edges(std::uint64_t count, const Cost& route) {
    const auto with = [&](std::uint64_t reads) {
      Cost cost = route;
      cost.state_reads += reads;
      return cost;
    };
    const auto tie = [](const char* from) {
      return fmt::format(R"(insert Tie {{ from: "{}", to: "y", weight: 1 }} )", from);
    };
    cost_of_mutation(R"(insert Other2 { slug: "x" } insert Other2 { slug: "y" })");
    std::string inserts;
    for (std::uint64_t i = 0; i < count; ++i) {
      cost_of_mutation(tie("x"));
      inserts += tie("y");
    }
    const std::uint64_t ends = 2 * count;
    // The edges of that end, where each is, and each by its id.
    const std::uint64_t found = 1 + 2 * count;
    EXPECT_EQ(cost_of_mutation(R"(update Tie set { weight: 2 } where from = "x")"), with(found));
    for (std::uint64_t i = 0; i < count; ++i) {
      cost_of_mutation(R"(insert Other2 { slug: "z" } )" + tie("z"));
    }
    EXPECT_EQ(cost_of_mutation(R"(delete Tie where from = "z")"), with(found));
    EXPECT_EQ(cost_of_mutation(inserts), with(count + ends));
  }
  std::string fresh_key() { return "k" + std::to_string(++keys_); }

  const state::MemoryState& state() {
    return dynamic_cast<const state::MemoryState&>(*(*core_->root())->state);
  }
  std::size_t count_files(const std::string& path) {
    std::size_t count = 0;
    const std::vector<std::string> names = *machine_.files.list(path);
    for (const std::string& name : names) {
      const std::string inner = env::join(path, name);
      count += machine_.files.stat(inner)->is_directory ? count_files(inner) : 1;
    }
    return count;
  }

  SimMachine machine_;
  std::shared_ptr<engine::GraphCore> core_;
  std::uint64_t log_writes_ = 0;
  int keys_ = 0;
};

/// Whatever is staged is confirmed.
class ConfirmedOperationCounts : public OperationCounts {
  void choose_route(engine::CoreOptions& options) const override { options.confirm_bytes_min = 1; }
};

/// Each source of two rows is a piece.
class PiecewiseOperationCounts : public OperationCounts {
  void choose_route(engine::CoreOptions& options) const override { options.load.piece_rows = 2; }
};

auto sizes() {
  return testing::Values(Size{}, Size{.types = 200}, Size{.commits = many_commits()});
}
INSTANTIATE_TEST_SUITE_P(WhateverTheSize, OperationCounts, sizes());
INSTANTIATE_TEST_SUITE_P(WhateverTheSize, ConfirmedOperationCounts, sizes());
INSTANTIATE_TEST_SUITE_P(WhateverTheSize, PiecewiseOperationCounts, sizes());

// One record, by one write and one sync. A key that the client chose is looked up once; the
// committer knows what was written since.
TEST_P(OperationCounts, OfInlineChangesAreOneWriteAndOneSync) {
  const auto inlined = [](std::uint64_t state_reads) { return Cost{1, 1, 0, 0, state_reads}; };
  constexpr std::uint64_t kKey = 1;
  constexpr std::uint64_t kRow = 1;
  EXPECT_EQ(cost_of_load(item("n", 1), LoadMode::kAppend), inlined(kKey + kRow));
  EXPECT_EQ(cost_of_load(item("a", 2), LoadMode::kMerge), inlined(kKey + kRow)) << "upsert";
  EXPECT_EQ(cost_of_mutation("insert Item { slug: \"m\", count: 1 }"), inlined(kKey + kRow));
  // `where` finds the row by its key, then the statement changes it by its id.
  EXPECT_EQ(cost_of_mutation("update Item set { count: 3 } where slug = \"a\""),
            inlined(kKey + 2 * kRow));
  // Whether there ever was an edge that would go with it.
  constexpr std::uint64_t kEdges = 1;
  EXPECT_EQ(cost_of_mutation("delete Item where slug = \"a\""), inlined(kKey + 2 * kRow + kEdges));
}

TEST_P(OperationCounts, OfInlineEdgesAreOneWriteAndOneSync) {
  const auto inlined = [](std::uint64_t state_reads) { return Cost{1, 1, 0, 0, state_reads}; };
  constexpr std::uint64_t kKey = 1;
  constexpr std::uint64_t kRow = 1;
  constexpr std::uint64_t kEnds = 2;
  EXPECT_EQ(cost_of_load(links(1), LoadMode::kAppend), inlined(kKey + kRow + kEnds));
  EXPECT_EQ(cost_of_mutation("insert Link { from: \"a\", to: \"old1\" }"),
            inlined(kKey + kRow + kEnds));
  // `where` goes over the edges of that end and looks where each is; then as for a node.
  constexpr std::uint64_t kScan = 1;
  EXPECT_EQ(cost_of_mutation("delete Link where to = \"old1\""), inlined(kKey + kScan + 2 * kRow));
  // Whether there ever was an edge; those of the node in each direction; the one that it has.
  constexpr std::uint64_t kEdges = 1 + 2 * kScan + kRow;
  EXPECT_EQ(cost_of_mutation("delete Item where slug = \"a\""), inlined(kKey + 2 * kRow + kEdges));
}

// What changes no row has a receipt and a footprint. A retry reads that, and writes nothing.
TEST_P(OperationCounts, OfNoMatchAreOneRecordAndOfARetryNone) {
  EXPECT_EQ(cost_of_mutation("delete Item where slug = \"none\""), (Cost{1, 1, 0, 0, 3}));
  keys_ -= 1;
  EXPECT_EQ(cost_of_mutation("delete Item where slug = \"none\""), (Cost{0, 0, 0, 0, 1}));
  // A load asks whether its key was used before it reads its input, and then for the answer.
  EXPECT_EQ(cost_of([&] { return handle_of(*core_).load(rows_of(items("old", 4)), keyed("old")); }),
            (Cost{0, 0, 0, 0, 2}));
}

// A scan is one read however long it is, so here its entries count too. The history is of the very
// tables that are changed, and of the row `a` and its edges.
TEST_P(OperationCounts, OfSmallChangesDoNotGrowWithTheHistoryOfTheirTables) {
  const auto costs_with = [&](std::string_view slug) {
    std::vector<std::pair<Cost, std::uint64_t>> costs;
    for (const char* const statement : {
             R"(insert Item {{ slug: "{}", count: 1 }})",
             R"(update Item set {{ note: "{}" }} where slug = "a")",
             R"(insert Link {{ from: "a", to: "{}" }})",
             R"(insert Link {{ from: "{}", to: "a" }})",
             R"(delete Link where to = "{}")",
             R"(delete Item where slug = "{}")",
         }) {
      const std::uint64_t scanned = state().scanned();
      const Cost cost = cost_of_mutation(fmt::format(fmt::runtime(statement), slug));
      costs.emplace_back(cost, state().scanned() - scanned);
    }
    return costs;
  };
  const auto early = costs_with("early");
  ASSERT_GT(early.back().second, 0u) << "the edges of a node are found by a scan";

  for (int i = 0; i < GetParam().commits; ++i) {
    const std::string slug = "past" + std::to_string(i);
    const std::string rows = item("a", i) + item(slug, i) + link("a", slug);
    ASSERT_GOOD(handle_of(*core_).load(rows_of(rows), keyed(fresh_key(), LoadMode::kMerge)));
    if (i % 1'000 == 0) ASSERT_GOOD(core_->drain_state());
  }

  EXPECT_EQ(costs_with("late"), early);
}

// One record however large the graph is. Its key is looked up in the committer, too, which is not
// told when that was done before.
TEST_P(OperationCounts, OfBranchesAreOneWriteAndOneSync) {
  ASSERT_GOOD(handle_of(*core_).create_branch("first", {}));  // raises the format
  BranchOptions options;
  options.actor = "tester";
  options.key = fresh_key();
  EXPECT_EQ(cost_of([&] { return handle_of(*core_).create_branch("b", options); }),
            (Cost{1, 1, 0, 0, 3}));  // also whether the ancestry index has begun
  options.key = fresh_key();
  EXPECT_EQ(cost_of([&] { return handle_of(*core_).delete_branch("b", options); }),
            (Cost{1, 1, 0, 0, 12}));  // also a hold, a protection, and twice four for its requests
}

constexpr const char* kFourInserts = R"(
    insert Item { slug: "m0", count: 1 } insert Item { slug: "m1", count: 1 }
    insert Item { slug: "m2", count: 1 } insert Item { slug: "m3", count: 1 })";

// Two records: armed, published. One file for the rows of one type, durable with its name before
// the second. The key is looked up before, and again when it is reserved.
TEST_P(OperationCounts, OfStagedChangesAreARecordAndAFileMore) {
  const auto staged = [](std::uint64_t state_reads) { return Cost{2, 3, 1, 1, state_reads}; };
  constexpr std::uint64_t kKey = 2;
  constexpr std::uint64_t kRows = 4;
  EXPECT_EQ(cost_of_load(items("n", 4), LoadMode::kAppend), staged(kKey + kRows));
  EXPECT_EQ(cost_of_load(items("old", 4, 7), LoadMode::kMerge), staged(kKey + kRows)) << "upsert";
  EXPECT_EQ(cost_of_mutation(kFourInserts), staged(kKey + kRows));
  // `where` looks up each key, then the statement changes each row by its id.
  const std::string where = " where slug in [\"old0\", \"old1\", \"old2\", \"old3\"]";
  EXPECT_EQ(cost_of_mutation("update Item set { count: 3 }" + where), staged(kKey + 2 * kRows));
  constexpr std::uint64_t kEdges = 1;  // as inline
  EXPECT_EQ(cost_of_mutation("delete Item" + where), staged(kKey + 2 * kRows + kEdges));
}

// The branch is a record of its own, whose drawn key is looked up in the committer. That of the
// load is looked up again once the branch is there, and the row on it and on the one it was forked
// from.
TEST_P(OperationCounts, OfALoadThatMakesItsBranchAreARecordMore) {
  ASSERT_GOOD(handle_of(*core_).create_branch("first", {}));  // raises the format
  LoadOptions options = keyed(fresh_key());
  options.branch = "b";
  options.from = "main";
  constexpr std::uint64_t kKeys = 1 + 2;
  constexpr std::uint64_t kRow = 2;
  constexpr std::uint64_t kAncestryIndex = 1;
  EXPECT_EQ(cost_of_load(rows_of(item("n", 1)), options),
            (Cost{2, 2, 0, 0, kKeys + kRow + kAncestryIndex}));
}

// One file for the edges, one for their adjacency. That can be made again: its name is not synced.
TEST_P(OperationCounts, OfStagedEdgesAreAFileMoreThanOfNodes) {
  constexpr std::uint64_t kKey = 2;
  constexpr std::uint64_t kRows = 4;
  constexpr std::uint64_t kEnds = 2 * kRows;
  EXPECT_EQ(cost_of_load(links(4), LoadMode::kAppend), (Cost{2, 4, 1, 2, kKey + kRows + kEnds}));
}

// What is not in the load is found by going over the table.
TEST_P(OperationCounts, OfOverwritingAreAScanMoreThanOfMerging) {
  constexpr std::uint64_t kScan = 1;
  constexpr std::uint64_t kRows = 5;
  const std::string rest = items("old", 4);
  EXPECT_EQ(cost_of_load(item("a", 2) + rest, LoadMode::kOverwrite),
            (Cost{1, 1, 0, 0, 1 + kRows + kScan}));
  EXPECT_EQ(cost_of_load(item("a", 3) + items("old", 4, 7), LoadMode::kOverwrite),
            (Cost{2, 3, 1, 1, 2 + kRows + kScan}));
}

TEST_P(OperationCounts, OfEachStatementOnInlineEdges) { expect_of_edges(1, {1, 1, 0, 0, 1}); }
TEST_P(OperationCounts, OfEachStatementOnStagedEdges) { expect_of_edges(4, {2, 4, 1, 2, 2}); }
TEST_P(ConfirmedOperationCounts, OfEachStatementOnEdges) { expect_of_edges(4, {3, 5, 1, 2, 2}); }

// Three records: armed, confirmed, published.
TEST_P(ConfirmedOperationCounts, AreARecordMoreThanOfStagedChanges) {
  const auto confirmed = [](std::uint64_t state_reads) { return Cost{3, 4, 1, 1, state_reads}; };
  constexpr std::uint64_t kKey = 2;
  constexpr std::uint64_t kRows = 4;
  EXPECT_EQ(cost_of_load(items("n", 4), LoadMode::kAppend), confirmed(kKey + kRows));
  EXPECT_EQ(cost_of_load(items("old", 4, 7), LoadMode::kMerge), confirmed(kKey + kRows));
  EXPECT_EQ(cost_of_mutation(kFourInserts), confirmed(kKey + kRows));
  const std::string where = " where slug in [\"old0\", \"old1\", \"old2\", \"old3\"]";
  EXPECT_EQ(cost_of_mutation("update Item set { count: 3 }" + where), confirmed(kKey + 2 * kRows));
  constexpr std::uint64_t kEdges = 1;
  EXPECT_EQ(cost_of_mutation("delete Item" + where), confirmed(kKey + 2 * kRows + kEdges));
}

TEST_P(ConfirmedOperationCounts, OfOverwritingAreAScanMoreThanOfMerging) {
  constexpr std::uint64_t kKey = 2;
  constexpr std::uint64_t kRows = 5;
  constexpr std::uint64_t kScan = 1;
  EXPECT_EQ(cost_of_load(item("a", 3) + items("old", 4, 7), LoadMode::kOverwrite),
            (Cost{3, 4, 1, 1, kKey + kRows + kScan}));
}

// Each piece has the two files of staged edges. The sources have one name, because several names
// would also raise the format.
TEST_P(PiecewiseOperationCounts, OfEdgesAreTwoFilesForEachPiece) {
  constexpr std::uint64_t kKey = 2;
  constexpr std::uint64_t kScan = 1;  // of the unflushed nodes, however many edges there are
  std::vector<LoadSource> sources = rows_of(links(2));
  sources.push_back(LoadSource::from_text("rows", link("a", "old2") + link("a", "old3")));
  EXPECT_EQ(cost_of_load(std::move(sources), keyed(fresh_key())), (Cost{2, 6, 2, 4, kKey + kScan}));
}

// The records of one staged change, and a file for each piece.
TEST_P(PiecewiseOperationCounts, AreAFileForEachPiece) {
  constexpr std::uint64_t kKey = 2;
  constexpr std::uint64_t kScan = 1;  // of the unflushed rows
  const auto cost_of_two_sources = [&](std::int64_t value, LoadMode mode) {
    std::vector<LoadSource> sources = rows_of(items("m", 2, value));
    sources.push_back(LoadSource::from_text("rows", items("n", 2, value)));
    return cost_of_load(std::move(sources), keyed(fresh_key(), mode));
  };
  EXPECT_EQ(cost_of_two_sources(0, LoadMode::kAppend), (Cost{2, 4, 2, 2, kKey + kScan}));
  EXPECT_EQ(cost_of_two_sources(7, LoadMode::kMerge), (Cost{2, 4, 2, 2, kKey + kScan}));
  // The second scan is for edges of the removed nodes.
  EXPECT_EQ(cost_of_two_sources(8, LoadMode::kOverwrite), (Cost{2, 4, 2, 2, kKey + 2 * kScan}));
}

}  // namespace
}  // namespace braid::graph_test
