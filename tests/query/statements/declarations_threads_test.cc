// SPDX-License-Identifier: Apache-2.0
// Statements that create indexes and constraints, beside each other and beside writers.
#include <string>
#include <thread>
#include <vector>

#include <gtest/gtest.h>

#include "fixture.h"

namespace braid::graph_test {
namespace {

TEST(ConcurrentDeclarations, TwentyStatementsAndTheWritersBesideThemAllSucceed) {
  Graph graph = *Graph::in_memory("schemaless");
  std::vector<std::jthread> threads(20);
  for (std::size_t i = 0; i < threads.size(); ++i) {
    threads[i] = std::jthread([&graph, i] {
      EXPECT_EQ(run(graph, "CREATE INDEX FOR (n:P) ON n.p" + std::to_string(i)), "");
      EXPECT_EQ(run(graph, "UNWIND range(1, 100) AS k CREATE (:Q {k: k})"), "");
      EXPECT_EQ(run(graph, "CREATE CONSTRAINT IF NOT EXISTS FOR (n:P) REQUIRE n.k IS UNIQUE"), "");
    });
  }
  threads.clear();
  EXPECT_EQ(run(graph, "SHOW INDEXES YIELD name RETURN count(*)"), "[21]");
  EXPECT_EQ(graph.log()->size(), 41U);
}

TEST(ConcurrentDeclarations, WritersOfOneUniqueValueMakeOneNode) {
  for (const char* const schema : {"schemaless", "node P { k: I64 }"}) {
    Graph graph = *Graph::in_memory(schema);
    ASSERT_EQ(run(graph, "CREATE CONSTRAINT FOR (n:P) REQUIRE n.k IS UNIQUE"), "");
    std::vector<std::jthread> threads(6);
    for (std::jthread& thread : threads) {
      thread = std::jthread([&graph] {
        for (std::int64_t k = 1; k <= 20; ++k) {
          EXPECT_EQ(run(graph, "MERGE (:P {k: $k})", {{"k", k}}), "");
          const std::string outcome = run(graph, "CREATE (:P {k: -$k})", {{"k", k}});
          EXPECT_TRUE(outcome.empty() || outcome == "constraint_violation") << outcome;
        }
      });
    }
    threads.clear();
    EXPECT_EQ(run(graph, "MATCH (n:P) RETURN count(*), count(DISTINCT n.k)"), "[40,40]");
  }
}

TEST(ConcurrentDeclarations, OfAConstraintAndAWriteThatBreaksItExactlyOneCommits) {
  for (int round = 0; round < 20; ++round) {
    Graph graph = *Graph::in_memory("schemaless");
    ASSERT_EQ(run(graph, "UNWIND range(1, 100) AS k CREATE (:P {k: k})"), "");
    std::string written;
    std::jthread writer(
        [&] { written = run(graph, round % 2 == 0 ? "CREATE (:P {k: 1})" : "CREATE (:P)"); });
    const std::string declared = run(graph, "CREATE CONSTRAINT FOR (n:P) REQUIRE n.k IS KEY");
    writer.join();
    EXPECT_EQ(written + declared, "constraint_violation");
  }
}

}  // namespace
}  // namespace braid::graph_test
