// SPDX-License-Identifier: Apache-2.0
// Merges and schema changes beside other writers and readers of the same graph.
#include <thread>

#include "support/graph_fixture.h"

namespace braid::graph_test {
namespace {

std::string schema_with(const std::string& declaration) {
  std::string text = kSchema;
  return text.insert(text.find("  note:"), "  " + declaration + "\n");
}

template <class Options>
Options writing_to(const std::string& branch) {
  Options options;
  options.branch = branch;
  return options;
}

Result<Receipt> add_item(Graph& graph, const std::string& branch, const std::string& slug,
                         std::int64_t count) {
  return graph.load(rows_of(item(slug, count)), writing_to<LoadOptions>(branch));
}

std::int64_t single_count(const Graph& graph, const std::string& filter) {
  const auto result =
      graph.read()->query("query q() { match { $i: Item " + filter + " } return { $i.slug } }");
  EXPECT_GOOD(result);
  return result ? std::ssize(result->rows) : -1;
}

class ConcurrentMerge : public testing::Test {
 protected:
  /// Runs `body(0)`, `body(1)` and so on at the same time.
  static void in_parallel(int count, const std::function<void(int)>& body) {
    std::vector<std::jthread> threads;
    threads.reserve(static_cast<std::size_t>(count));
    for (int i = 0; i < count; ++i) threads.emplace_back(body, i);
  }

  Graph graph_ = *Graph::in_memory(kSchema);
};

TEST_F(ConcurrentMerge, NoMergeLosesTheRowsOfAnother) {
  ASSERT_GOOD(add_item(graph_, "main", "first", 0));

  in_parallel(4, [&](int writer) {
    const std::string branch = fmt::format("w{}", writer);
    EXPECT_GOOD(graph_.create_branch(branch));
    for (int round = 0; round < 10; ++round) {
      EXPECT_GOOD(add_item(graph_, branch, fmt::format("{}-{}", writer, round), round));
      EXPECT_GOOD(graph_.merge(branch));
    }
  });

  EXPECT_EQ(single_count(graph_, ""), 41);
  EXPECT_EQ(findings_of(graph_.verify()), "");
}

TEST_F(ConcurrentMerge, OfMergesThatChangeOneValueOnlyOneSucceeds) {
  ASSERT_GOOD(add_item(graph_, "main", "a", 100));
  for (int writer = 0; writer < 4; ++writer) {
    auto options = writing_to<LoadOptions>(fmt::format("w{}", writer));
    options.mode = LoadMode::kMerge;
    ASSERT_GOOD(graph_.create_branch(options.branch));
    ASSERT_GOOD(graph_.load(rows_of(item("a", writer)), options));
  }
  std::array<bool, 4> is_merged{};

  in_parallel(4, [&](int writer) {
    const auto result = graph_.merge(fmt::format("w{}", writer));
    ASSERT_GOOD(result);
    is_merged.at(static_cast<std::size_t>(writer)) =
        result->outcome != MergeResult::Outcome::kConflicts;
  });

  ASSERT_EQ(std::ranges::count(is_merged, true), 1);
  EXPECT_EQ(count_of(graph_, "a"), std::ranges::find(is_merged, true) - is_merged.begin());
}

// C25
TEST_F(ConcurrentMerge, PropertiesAddedOnDifferentBranchesStayApart) {
  ASSERT_GOOD(add_item(graph_, "main", "a", 0));

  in_parallel(4, [&](int writer) {
    const std::string branch = fmt::format("w{}", writer);
    EXPECT_GOOD(graph_.create_branch(branch));
    EXPECT_GOOD(
        graph_.apply_schema(schema_with(branch + ": I32?"), writing_to<SchemaOptions>(branch)));
    EXPECT_GOOD(graph_.mutate(
        fmt::format(R"(query q() {{ update Item set {{ {}: {} }} where slug = "a" }})", branch,
                    writer),
        {}, writing_to<MutateOptions>(branch)));
  });
  for (int writer = 0; writer < 4; ++writer) ASSERT_GOOD(graph_.merge(fmt::format("w{}", writer)));

  EXPECT_EQ(single_count(graph_, "{ w0: 0, w1: 1, w2: 2, w3: 3 }"), 1);
}

TEST_F(ConcurrentMerge, ARangeAndARowOutsideItAreNeverBothCommitted) {
  for (int round = 0; round < 30; ++round) {
    Graph graph = *Graph::in_memory(kSchema);
    std::string tight = kSchema;
    tight.insert(tight.find("\n  note:"), " @range(0..9)");
    std::array<bool, 2> succeeded{};

    in_parallel(2, [&](int writer) {
      succeeded.at(static_cast<std::size_t>(writer)) =
          writer == 0 ? graph.apply_schema(tight).ok() : add_item(graph, "main", "a", 10).ok();
    });

    EXPECT_NE(succeeded[0], succeeded[1]);
  }
}

// T19
TEST_F(ConcurrentMerge, ASnapshotKeepsItsSchemaAndADroppedValueDoesNotReturn) {
  SchemaOptions dropping;
  dropping.allow_drop = true;
  ASSERT_GOOD(graph_.apply_schema(schema_with("size: I32?")));
  ASSERT_GOOD(graph_.mutate(R"(query q() { insert Item { slug: "a", count: 1, size: 7 } })"));
  const Snapshot before = *graph_.read();

  ASSERT_GOOD(graph_.apply_schema(kSchema, dropping));
  ASSERT_GOOD(graph_.apply_schema(schema_with("size: I32?")));

  EXPECT_EQ(single_count(graph_, "{ size: 7 }"), 0);
  EXPECT_EQ(
      before.query("query q() { match { $i: Item { size: 7 } } return { $i.slug } }")->rows.size(),
      1U);
}

}  // namespace
}  // namespace braid::graph_test
