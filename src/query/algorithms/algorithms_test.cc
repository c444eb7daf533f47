// SPDX-License-Identifier: Apache-2.0
#include "query/algorithms/algorithms.h"

#include <optional>

#include <gtest/gtest.h>

#include "query/algorithms/similarity.h"
#include "support/sim_time.h"

namespace braid::algorithms {
namespace {

Digraph ring(Vertex size) {
  Digraph graph;
  for (Vertex vertex = 0; vertex < size; ++vertex) {
    graph.add_arc((vertex + 1) % size);
    graph.add_arc((vertex + size - 1) % size);
    graph.finish_vertex();
  }
  return graph;
}

template <class T>
std::optional<ErrorCode> failure(const Result<T>& result) {
  return result ? std::nullopt : std::optional(result.error().code());
}

void expect_all_to_fail(const Budget::Limits& limits, ErrorCode code) {
  const Digraph graph = ring(5000);
  const env::ManualClock manual_clock;
  Budget budget(manual_clock, limits);
  const Team team(budget);
  const NodeColumn ages(std::vector<double>(graph.size(), 1));
  const Feature age{&ages};
  EXPECT_EQ(failure(page_rank(graph, {}, {}, team)), code);
  EXPECT_EQ(failure(additive_page_rank(graph, {}, {}, team)), code);
  EXPECT_EQ(failure(betweenness(graph, {}, team)), code);
  EXPECT_EQ(failure(weak_components(graph, budget)), code);
  EXPECT_EQ(failure(strong_components(graph, budget)), code);
  EXPECT_EQ(failure(louvain(graph, {}, {}, team)), code);
  EXPECT_EQ(failure(leiden(graph, all_vertices(graph.size()), {}, team)), code);
  EXPECT_EQ(failure(propagate_labels(graph, all_vertices(graph.size()), {}, {}, team)), code);
  EXPECT_EQ(failure(count_triangles(graph, team)), code);
  EXPECT_EQ(failure(core_numbers(graph, budget)), code);
  EXPECT_EQ(failure(node_similarity(graph, {}, {}, team)), code);
  EXPECT_EQ(failure(nearest_neighbors({&age, 1}, {}, team)), code);
  EXPECT_TRUE(budget.hold(limits.memory_bytes).ok()) << "memory was not released";
}

TEST(Algorithms, CancellationStopsEachOne) {
  const Cancellation cancellation;
  cancellation.cancel();
  expect_all_to_fail({.cancellation = cancellation}, ErrorCode::cancelled);
}

TEST(Algorithms, MemoryLimitStopsEachOne) {
  expect_all_to_fail({.memory_bytes = 10'000}, ErrorCode::resource_limit);
}

}  // namespace
}  // namespace braid::algorithms
