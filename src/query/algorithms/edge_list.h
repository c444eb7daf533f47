// SPDX-License-Identifier: Apache-2.0
// Edges as pairs of vertices, and how they are folded into the Digraph that an algorithm reads.
// The result does not depend on the order of the edges.
// Layer: algorithms. Threads: values and pure functions.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "query/algorithms/digraph.h"
#include "query/algorithms/team.h"
#include "query/plan/relation.h"

namespace braid::algorithms {

struct Edge {
  Vertex source = 0;
  Vertex target = 0;
  friend auto operator<=>(const Edge&, const Edge&) = default;
};

/// Some edges, and the way in which an algorithm follows them.
struct EdgeList {
  std::span<const Edge> edges;
  /// One for each edge. Empty: each weighs 1.
  std::span<const double> weights = {};
  algebra::Direction direction = algebra::Direction::outgoing;
};

struct Folding {
  enum class Parallel : std::uint8_t { kept, added, lightest };
  /// `twice` differs from `once` only for edges that are followed in both directions.
  enum class Loops : std::uint8_t { dropped, once, twice };

  Parallel parallel = Parallel::lightest;
  Loops loops = Loops::dropped;
};

/// The arcs of each vertex are sorted by target. `memory` grows by the size of the result.
Result<Digraph> fold(Vertex size, std::span<const EdgeList> lists, Folding folding,
                     const Team& team, datum::Reservation& memory);

}  // namespace braid::algorithms
