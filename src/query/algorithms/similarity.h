// SPDX-License-Identifier: Apache-2.0
// The algorithms that find the most similar vertices of each vertex.
// Layer: algorithms. Threads: pure functions.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "query/algorithms/node_column.h"
#include "query/algorithms/options.h"
#include "query/algorithms/team.h"

namespace braid::algorithms {

struct SimilarPair {
  Vertex first = 0;
  Vertex second = 0;
  /// From 0 to 1.
  double similarity = 0;
};

struct Similarities {
  /// By their first vertex, then with the best first. Of equally good ones, the lower vertex wins.
  std::vector<SimilarPair> pairs;
  std::uint64_t vertices_compared = 0;
  std::uint64_t comparisons = 0;
};

struct NeighborhoodRules {
  /// Vertices with another number of arcs are not compared.
  std::uint64_t degree_min = 1;
  std::uint64_t degree_max = UINT64_MAX;
  /// The least similar vertices count as the best.
  bool prefers_lowest = false;
};
/// Compares the targets of the arcs of two vertices. Requires: no parallel arcs.
Result<Similarities> node_similarity(const Digraph& graph, const Options& options,
                                     const NeighborhoodRules& rules, const Team& team);

/// A property by which vertices are compared. Every vertex has a value.
struct Feature {
  const NodeColumn* column = nullptr;
  /// By default Jaccard for lists of integers, cosine for other lists, and Euclidean for numbers.
  std::optional<Measure> measure = {};
};
/// `type_error` unless the measure fits all values. `name_of` names a vertex in the message.
Status check_feature(const Feature& feature, std::string_view property,
                     const std::function<std::string(Vertex)>& name_of);
/// Up to this many vertices, nearest_neighbors() compares all pairs.
inline constexpr std::size_t kExactVerticesMax = 10'000;
/// By the mean similarity of the features. Requires: check_feature() passes for each.
Result<Similarities> nearest_neighbors(std::span<const Feature> features, const Options& options,
                                       const Team& team);

/// Keeps the best pairs of one vertex.
class BestPairs {
 public:
  BestPairs(Vertex first, const Options& options, bool prefers_lowest = false)
      : first_(first), options_(&options), sign_(prefers_lowest ? -1 : 1) {}

  void offer(Vertex second, double similarity) {
    if (similarity < options_->cutoff || second == first_) return;
    const Entry entry{-sign_ * similarity, second};
    if (heap_.size() < options_->top_k || entry < heap_.front()) insert(entry);
  }
  void append_to(std::vector<SimilarPair>& out) &&;

 private:
  /// A lower one is better.
  using Entry = std::pair<double, Vertex>;
  void insert(Entry entry);

  Vertex first_;
  const Options* options_;
  double sign_;
  std::vector<Entry> heap_;
};

/// Runs `find` for parts of the vertices, and joins the pairs that it appends.
Result<std::vector<SimilarPair>> collect_pairs(
    std::size_t vertices, std::size_t part_size, const Team& team,
    const std::function<Status(const Team::Part&, std::vector<SimilarPair>&)>& find);

}  // namespace braid::algorithms
