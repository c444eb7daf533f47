// SPDX-License-Identifier: Apache-2.0
// The similarity of neighborhoods. A vertex is compared only with those that share a neighbor with
// it: it follows each of its arcs, and then all arcs of that neighbor backwards.
#include <algorithm>
#include <cmath>
#include <memory>

#include "query/algorithms/edge_list.h"
#include "query/algorithms/modularity.h"
#include "query/algorithms/similarity.h"

namespace braid::algorithms {
namespace {

class Neighborhoods {
 public:
  Neighborhoods(const Digraph& graph, const Options& options, const NeighborhoodRules& rules)
      : graph_(graph),
        options_(options),
        rules_(rules),
        measure_(options.measure.value_or(Measure::jaccard)) {}

  Status prepare(const Team& team, datum::Reservation& memory) {
    const std::size_t vertex_bytes = 16 + (team.lanes() * GroupWeights::kGroupBytes);
    BRAID_TRY(memory.grow(vertex_bytes * graph_.size()));
    datum::Reservation working(team.budget());
    BRAID_TRY(working.grow(graph_.targets.size() * (sizeof(Edge) + sizeof(double))));
    std::vector<Edge> edges;
    std::vector<double> weights;
    edges.reserve(graph_.targets.size());
    weights.reserve(graph_.weights.size());
    sizes_.resize(graph_.size());
    for (Vertex vertex = 0; vertex < graph_.size(); ++vertex) {
      if (graph_.degree(vertex) < rules_.degree_min || graph_.degree(vertex) > rules_.degree_max)
        continue;
      compared_.push_back(vertex);
      for (std::size_t arc = graph_.begin(vertex); arc < graph_.end(vertex); ++arc) {
        sizes_[vertex] += shared(graph_.weight(arc), graph_.weight(arc));
        edges.push_back({vertex, graph_.targets[arc]});
        if (!graph_.weights.empty()) weights.push_back(graph_.weights[arc]);
      }
    }
    const EdgeList backwards{edges, weights, algebra::Direction::incoming};
    BRAID_ASSIGN(incoming_, fold(graph_.size(), {&backwards, 1},
                                 {Folding::Parallel::kept, Folding::Loops::once}, team, memory));
    return Unit{};
  }
  const std::vector<Vertex>& compared() const { return compared_; }

  Status find(Vertex vertex, GroupWeights& common, Budget& budget,
              std::vector<SimilarPair>& out) const {
    common.clear();
    for (std::size_t arc = graph_.begin(vertex); arc < graph_.end(vertex); ++arc) {
      const Vertex neighbor = graph_.targets[arc];
      BRAID_TRY(budget.step(1 + incoming_.degree(neighbor)));
      for (std::size_t back = incoming_.begin(neighbor); back < incoming_.end(neighbor); ++back) {
        const double weight = shared(graph_.weight(arc), incoming_.weight(back));
        if (weight > 0) common.add(incoming_.targets[back], weight);
      }
    }
    BestPairs best(vertex, options_, rules_.prefers_lowest);
    const std::span<const Vertex> others = options_.cutoff > 0 ? common.groups() : compared_;
    BRAID_TRY(budget.step(others.size()));
    for (const Vertex other : others)
      best.offer(other, similarity(common.weight(other), sizes_[vertex], sizes_[other]));
    std::move(best).append_to(out);
    return Unit{};
  }

 private:
  double shared(double left, double right) const {
    return measure_ == Measure::cosine ? left * right : std::min(left, right);
  }
  double similarity(double common, double left, double right) const {
    if (common == 0) return 0;
    double whole = left + right - common;
    if (measure_ == Measure::overlap) whole = std::min(left, right);
    if (measure_ == Measure::cosine) whole = std::sqrt(left) * std::sqrt(right);
    return common == left && common == right ? 1 : std::min(1.0, common / whole);
  }

  const Digraph& graph_;
  const Options& options_;
  const NeighborhoodRules& rules_;
  Measure measure_;
  /// Only the arcs of the compared vertices.
  Digraph incoming_;
  std::vector<Vertex> compared_;
  /// What a vertex shares with itself.
  std::vector<double> sizes_;
};

}  // namespace

Result<Similarities> node_similarity(const Digraph& graph, const Options& options,
                                     const NeighborhoodRules& rules, const Team& team) {
  constexpr std::size_t kPartSize = 64;
  datum::Reservation memory(team.budget());
  Neighborhoods all(graph, options, rules);
  BRAID_TRY(all.prepare(team, memory));
  std::vector<std::unique_ptr<GroupWeights>> lanes(team.lanes());
  const auto find = [&](const Team::Part& part, std::vector<SimilarPair>& out) -> Status {
    auto& common = lanes[part.lane];
    if (common == nullptr) common = std::make_unique<GroupWeights>(graph.size());
    for (std::size_t i = part.begin; i < part.end; ++i)
      BRAID_TRY(all.find(all.compared()[i], *common, part.budget, out));
    return Unit{};
  };
  BRAID_ASSIGN(auto pairs, collect_pairs(all.compared().size(), kPartSize, team, find));
  return Similarities{std::move(pairs), all.compared().size()};
}

}  // namespace braid::algorithms
