// SPDX-License-Identifier: Apache-2.0
// Concurrent requests derive text and RDF indexes from one another's.
#include <thread>

#include "storage/search/incremental_fixture.h"

namespace braid::incremental_test {
namespace {

TEST(IncrementalThreads, ReadersBesideWritersAndFlushesSeeTheirOwnSnapshot) {
  Graph graph = *Graph::in_memory(kDocuments);
  ASSERT_GOOD(graph.mutate(create_documents(0, 19), {}, writing()));
  ASSERT_GOOD(graph.create_branch("side"));
  const auto work = [&](int thread) {
    const std::string branch = thread == 0 ? "side" : "main";
    for (int k = 20 + thread; k < 60; k += 4) {
      ASSERT_GOOD(graph.mutate(create_documents(k, k), {}, writing(branch)));
      ASSERT_GOOD(graph.mutate(fmt::format("MATCH (d:Doc {{k: {}}}) DELETE d", k - 12), {},
                               writing(branch)));
      if (k == 41) {
        ASSERT_GOOD(graph.optimize());
      }
      expect_exact(*(thread == 3 ? under_rules(graph) : graph).read(branch));
    }
  };
  std::vector<std::jthread> threads;
  for (int thread = 0; thread < 4; ++thread) threads.emplace_back(work, thread);
}

TEST(IncrementalThreads, WritesThatSearchANamedIndexAreSerializable) {
  Graph graph = *Graph::in_memory("schemaless");
  ASSERT_GOOD(graph.mutate("CREATE FULLTEXT INDEX t FOR (d:Doc) ON EACH [d.t]", {}, writing()));
  ASSERT_GOOD(graph.mutate("CREATE VECTOR INDEX v FOR (d:Doc) ON d.v", {}, writing()));
  const auto insert_counts = [&](const std::string& read) {
    for (int i = 0; i < 10; ++i) {
      ASSERT_GOOD(graph.mutate(read + " WITH count(*) AS n CREATE (:Doc {n: n, t: 'a', v: [1]})",
                               {}, writing()));
      if (i != 5) continue;
      ASSERT_GOOD(graph.optimize());
    }
  };
  {
    std::vector<std::jthread> threads;
    for (const char* const read : {"CALL db.index.fulltext.queryNodes('t', 'a') YIELD node",
                                   "CALL db.index.vector.queryNodes('v', 99, [1]) YIELD node",
                                   "MATCH (:Doc)", "MATCH (:Doc {t: 'a'})"})
      threads.emplace_back(insert_counts, read);
  }
  EXPECT_EQ(lines_in(ask(*graph.read(), "MATCH (d) RETURN count(DISTINCT d.n)")), Lines{"40"});
}

TEST(IncrementalThreads, UpdatesThroughACachedIndexAreSerializable) {
  Graph graph = *Graph::in_memory("schemaless");
  const auto insert_count = [&] {
    for (int done = 0; done < 10;) {
      const auto result =
          graph.mutate("INSERT { [] <x:n> ?n } WHERE { SELECT (COUNT(*) AS ?n) { ?s <x:n> ?o } }",
                       {}, writing("main", Language::kSparql));
      if (graph_test::code_of(result) == ErrorCode::read_set_changed) continue;
      ASSERT_GOOD(result);
      ++done;
    }
  };
  {
    std::vector<std::jthread> threads;
    for (int thread = 0; thread < 3; ++thread) threads.emplace_back(insert_count);
  }
  EXPECT_EQ(solutions(*graph.read(), "SELECT DISTINCT ?n { ?s <x:n> ?n }").size(), 30U);
}

}  // namespace
}  // namespace braid::incremental_test
