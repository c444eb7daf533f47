// SPDX-License-Identifier: Apache-2.0
// Graphs of a shape that some engines cannot take: a node with very many edges, and a long way.
#include "support/graph_fixture.h"

namespace braid::graph_test {
namespace {

std::int64_t answer_to(const Graph& graph, const std::string& pattern) {
  const auto snapshot = graph.read();
  EXPECT_GOOD(snapshot);
  const auto result =
      snapshot->query("query q() { match { " + pattern + " } return { count($x) as found } }");
  EXPECT_GOOD(result);
  return count_in(result).value_or(-1);
}

TEST(LargeShapes, NodeWithAHundredThousandEdges) {
  constexpr std::int64_t kLeaves = 100'000;
  auto graph = *Graph::in_memory(kSchema);
  std::string rows = item("hub", 0);
  for (std::int64_t i = 0; i < kLeaves; ++i) {
    const std::string leaf = "leaf" + std::to_string(i);
    rows += item(leaf, i) + link("hub", leaf);
  }
  ASSERT_GOOD(graph.load(rows_of(std::move(rows))));

  EXPECT_EQ(answer_to(graph, R"($h: Item { slug: "hub" } $h link $x)"), kLeaves);
  EXPECT_EQ(answer_to(graph, R"($l: Item { slug: "leaf7" } $x link $l)"), 1);
  // The hub, and over it every leaf but the one itself.
  EXPECT_EQ(answer_to(graph, R"($l: Item { slug: "leaf7" } $l <link>{1,2} $x)"), kLeaves);
  EXPECT_EQ(answer_to(graph, R"($x: Item not { $_ link $x })"), 1);

  const auto removed = graph.mutate(R"(query q() { delete Item where slug = "hub" })");
  ASSERT_GOOD(removed);
  EXPECT_EQ(removed->nodes_deleted, 1U);
  EXPECT_EQ(removed->edges_deleted, static_cast<std::uint64_t>(kLeaves));
  EXPECT_EQ(answer_to(graph, "$_ link $x"), 0);
  EXPECT_EQ(answer_to(graph, "$x: Item"), kLeaves);
}

TEST(LargeShapes, WayOfTenThousandEdges) {
  constexpr std::int64_t kEdges = 10'000;
  auto graph = *Graph::in_memory(kSchema);
  std::string rows = item("n0", 0);
  for (std::int64_t i = 1; i <= kEdges; ++i) {
    rows += item("n" + std::to_string(i), i) +
            link("n" + std::to_string(i - 1), "n" + std::to_string(i));
  }
  ASSERT_GOOD(graph.load(rows_of(std::move(rows))));

  EXPECT_EQ(answer_to(graph, R"($a: Item { slug: "n0" } $a link{1,10000} $x)"), kEdges);
  EXPECT_EQ(answer_to(graph, R"($a: Item { slug: "n0" } $a link{10000,10000} $x)"), 1);
  EXPECT_EQ(answer_to(graph, R"($a: Item { slug: "n4000" } $a <link>{1,10000} $x)"), kEdges);
  EXPECT_EQ(answer_to(graph, R"($a: Item { slug: "n10000" } $a link{1,10000} $x)"), 0);
}

}  // namespace
}  // namespace braid::graph_test
