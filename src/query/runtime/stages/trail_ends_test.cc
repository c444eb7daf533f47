// SPDX-License-Identifier: Apache-2.0
#include "query/runtime/stages/trail_ends.h"

#include <random>
#include <set>

#include <gtest/gtest.h>

#include "base/env/env.h"

namespace braid::runtime {
namespace {

struct Multigraph {
  void connect(std::size_t from, std::size_t to) {
    hops[from].push_back({static_cast<Element>(to), edges});
    if (pattern.direction == algebra::Direction::both && from != to)
      hops[to].push_back({static_cast<Element>(from), edges});
    ++edges;
  }

  /// `used` has a bit for each edge.
  void list_trails(Element node, std::uint32_t length, std::uint64_t used,
                   std::set<Element>& ends) const {
    if (length >= pattern.hops_min) ends.insert(node);
    if (length == pattern.hops_max) return;
    for (const Hop& hop : hops[static_cast<std::size_t>(node)]) {
      const std::uint64_t bit = std::uint64_t{1} << hop.edge;
      if ((used & bit) == 0) list_trails(hop.node, length + 1, used | bit, ends);
    }
  }

  /// From node 0.
  std::multiset<Element> search(std::size_t steps_max) const {
    datum::Budget budget(env::real_env().clock, {});
    const auto read = [this](Element node) -> Result<std::span<const Hop>> {
      return std::span(hops[static_cast<std::size_t>(node)]);
    };
    TrailEnds ends(pattern, read, budget);
    ends.start(0);
    while (!ends.is_done() && steps_max > 0 && ends.advance().ok()) --steps_max;
    EXPECT_TRUE(ends.is_done());
    return {ends.ends().begin(), ends.ends().end()};
  }

  algebra::EdgePattern pattern;
  std::vector<std::vector<Hop>> hops;
  Element edges = 0;
};

TEST(TrailEnds, RandomMultigraphsHaveTheEndsOfAllTrails) {
  for (unsigned seed = 0; seed < 3000; ++seed) {
    std::minstd_rand random(seed * 7919 + 1);
    const auto below = [&](std::size_t end) { return static_cast<std::uint32_t>(random() % end); };
    const bool is_unbounded = below(5) == 0;
    Multigraph graph;
    if (below(2) == 0) graph.pattern.direction = algebra::Direction::both;
    graph.pattern.hops_min = 2 + below(3);
    graph.pattern.hops_max =
        is_unbounded ? algebra::kUnboundedHops : graph.pattern.hops_min + below(4);
    const std::size_t nodes = 2 + below(12);
    graph.hops.resize(nodes);
    for (std::size_t left = is_unbounded ? 7 : nodes + below(nodes + 2); left > 0; --left) {
      const std::size_t from = below(1 + below(nodes));
      graph.connect(from, below(nodes));
    }
    std::set<Element> expected;
    graph.list_trails(0, 0, 0, expected);
    ASSERT_EQ(graph.search(SIZE_MAX), std::multiset(expected.begin(), expected.end())) << seed;
  }
}

TEST(TrailEnds, PrefixesThatCanFindNothingNewAreNotListed) {
  // Layers of four nodes, each joined with all of the next: 4^19 prefixes.
  Multigraph graph;
  graph.pattern.hops_min = 20;
  graph.pattern.hops_max = 22;
  graph.hops.resize(100);
  for (std::size_t from = 0; from < 96; ++from) {
    for (std::size_t i = 0; i < 4; ++i) graph.connect(from, from / 4 * 4 + 4 + i);
  }
  EXPECT_EQ(graph.search(5000).size(), 3 * 4);
}

}  // namespace
}  // namespace braid::runtime
