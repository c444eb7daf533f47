// SPDX-License-Identifier: Apache-2.0
// Searches between and beside writes on one open graph (tests/txn/situations/README.md).
#include <string>
#include <thread>
#include <vector>

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "braid/graph.h"

namespace braid {
namespace {

using Keys = std::vector<std::int64_t>;

/// Document k lies at (k, 0).
Graph documents(int count) {
  Graph graph =
      *Graph::in_memory("node Doc { k: I64 @key  body: String? @fulltext  v: Vector(2)? @index }");
  std::string rows;
  for (int k = 0; k < count; ++k)
    rows += fmt::format(R"({{"type":"Doc","data":{{"k":{0},"v":[{0},0]}}}})", k) + "\n";
  EXPECT_TRUE(graph.load({LoadSource::from_text("rows", rows)}).ok());
  return graph;
}

std::string declared(const std::string& body) { return "query q() { " + body + " }"; }

Keys ranked(const Snapshot& snapshot, const std::string& ranking, int limit = 3) {
  const auto result = snapshot.query(declared(fmt::format(
      "match {{ $d: Doc }} return {{ $d.k }} order {{ {} }} limit {}", ranking, limit)));
  Keys keys;
  for (const auto& row : result->rows) keys.push_back(*row[0].as<std::int64_t>());
  return keys;
}

constexpr const char* kNearOrigin = "nearest($d.v, [0, 0])";

TEST(Situation43, DeletingTheNearestVectorsLeavesTheNextOnes) {
  Graph graph = documents(3000);
  ASSERT_TRUE(graph.optimize().ok());
  const Snapshot before = *graph.read();
  for (const std::int64_t first : {3, 200, 2997}) {
    ASSERT_TRUE(graph.mutate(declared(fmt::format("delete Doc where k < {}", first))).ok());
    EXPECT_EQ(ranked(*graph.read(), kNearOrigin), (Keys{first, first + 1, first + 2}));
    ASSERT_TRUE(graph.optimize().ok());
    EXPECT_EQ(ranked(*graph.read(), kNearOrigin), (Keys{first, first + 1, first + 2}));
    EXPECT_EQ(ranked(before, kNearOrigin), (Keys{0, 1, 2}));
  }
}

TEST(Situation44, TenWritersOfIndexedTextAllSucceedAndFindTheirRows) {
  Graph graph = documents(0);
  const auto write = [&graph](std::int64_t first) {
    for (std::int64_t k = first; k < first + 20; ++k) {
      ASSERT_TRUE(
          graph.mutate(declared(fmt::format(R"(insert Doc {{ k: {0}, body: "all {0}" }})", k)))
              .ok());
      EXPECT_EQ(ranked(*graph.read(), fmt::format(R"(bm25($d.body, "{}"))", k)), Keys{k});
      EXPECT_TRUE(k % 23 != 0 || graph.optimize().ok());
    }
  };
  std::vector<std::thread> writers(10);
  for (std::size_t i = 0; i < writers.size(); ++i) writers[i] = std::thread(write, 20 * i);
  for (std::thread& writer : writers) writer.join();
  EXPECT_EQ(ranked(*graph.read(), R"(bm25($d.body, "all"))", 999).size(), 200U);
}

TEST(Situation45, ASearchRightAfterALoadIsCorrect) {
  for (const int count : {3, 500, 20'000}) {
    const Graph graph = documents(count);
    EXPECT_EQ(ranked(*graph.read(), kNearOrigin), (Keys{0, 1, 2}));
  }
}

}  // namespace
}  // namespace braid
