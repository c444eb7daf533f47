// SPDX-License-Identifier: Apache-2.0
// A weighted directed graph in compressed sparse row form.
// Layer: algorithms. Threads: values.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

namespace braid::algorithms {

using Vertex = std::uint32_t;
inline constexpr Vertex kNoVertex = UINT32_MAX;

/// An undirected graph has each arc in both directions, and a loop once.
struct Digraph {
  /// The arcs of vertex `v` are those from `offsets[v]` up to `offsets[v + 1]`.
  std::vector<std::size_t> offsets = {0};
  std::vector<Vertex> targets;
  /// Empty if all weights are 1.
  std::vector<double> weights;

  Vertex size() const { return static_cast<Vertex>(offsets.size() - 1); }
  std::size_t begin(Vertex vertex) const { return offsets[vertex]; }
  std::size_t end(Vertex vertex) const { return offsets[vertex + 1]; }
  std::size_t degree(Vertex vertex) const { return end(vertex) - begin(vertex); }
  std::span<const Vertex> neighbors(Vertex vertex) const {
    return {targets.data() + begin(vertex), degree(vertex)};
  }
  double weight(std::size_t arc) const { return weights.empty() ? 1 : weights[arc]; }
  std::uint64_t bytes() const {
    return offsets.capacity() * sizeof(std::size_t) + targets.capacity() * sizeof(Vertex) +
           weights.capacity() * sizeof(double);
  }

  /// Adds an arc of the vertex that the next finish_vertex() adds.
  void add_arc(Vertex target, double arc_weight = 1);
  void finish_vertex() { offsets.push_back(targets.size()); }
};

/// For each vertex, the sum of the weights of its arcs.
std::vector<double> weighted_degrees(const Digraph& graph);

/// Numbers groups from 0 in the order of their first vertices, and returns how many there are.
/// Requires: every entry is less than `groups.size()`.
Vertex renumber_groups(std::vector<Vertex>& groups);

std::vector<Vertex> all_vertices(Vertex count);
/// A pseudorandom permutation that depends only on the arguments.
std::vector<Vertex> shuffled_vertices(Vertex count, std::uint64_t seed);
/// A pseudorandom number from 0 up to 1 that depends only on the arguments.
double random_fraction(std::uint64_t seed, Vertex first, Vertex second = 0);

}  // namespace braid::algorithms
