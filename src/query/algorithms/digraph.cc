// SPDX-License-Identifier: Apache-2.0
#include "query/algorithms/digraph.h"

#include <array>
#include <numeric>
#include <string>
#include <utility>

#include "base/util/hash.h"

namespace braid::algorithms {

void Digraph::add_arc(Vertex target, double arc_weight) {
  if (arc_weight != 1 || !weights.empty()) {
    weights.resize(targets.size(), 1);
    weights.push_back(arc_weight);
  }
  targets.push_back(target);
}

std::vector<double> weighted_degrees(const Digraph& graph) {
  std::vector<double> degrees(graph.size());
  for (Vertex vertex = 0; vertex < graph.size(); ++vertex) {
    for (std::size_t arc = graph.begin(vertex); arc < graph.end(vertex); ++arc)
      degrees[vertex] += graph.weight(arc);
  }
  return degrees;
}

Vertex renumber_groups(std::vector<Vertex>& groups) {
  std::vector<Vertex> numbers(groups.size(), kNoVertex);
  Vertex count = 0;
  for (Vertex& group : groups) {
    if (numbers[group] == kNoVertex) numbers[group] = count++;
    group = numbers[group];
  }
  return count;
}

std::vector<Vertex> all_vertices(Vertex count) {
  std::vector<Vertex> vertices(count);
  std::iota(vertices.begin(), vertices.end(), Vertex{0});
  return vertices;
}

// The result of std::shuffle differs between standard libraries.
std::vector<Vertex> shuffled_vertices(Vertex count, std::uint64_t seed) {
  std::vector<Vertex> vertices = all_vertices(count);
  for (Vertex left = count; left > 1; --left) {
    std::swap(vertices[left - 1], vertices[base::xxh3_128(std::to_string(left), seed).low % left]);
  }
  return vertices;
}

double random_fraction(std::uint64_t seed, Vertex first, Vertex second) {
  std::array<char, 2 * sizeof(Vertex)> bytes{};
  for (std::size_t i = 0; i < sizeof(Vertex); ++i) {
    bytes[i] = static_cast<char>(first >> (8 * i));
    bytes[sizeof(Vertex) + i] = static_cast<char>(second >> (8 * i));
  }
  return static_cast<double>(base::xxh3_128({bytes.data(), bytes.size()}, seed).low >> 11U) *
         0x1p-53;
}

}  // namespace braid::algorithms
