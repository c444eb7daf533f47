// SPDX-License-Identifier: Apache-2.0
// PageRank by power iteration. Each vertex adds up what its incoming arcs bring, in the order of
// those arcs, so vertices can be computed on any thread.
#include <algorithm>
#include <cmath>
#include <utility>

#include "query/algorithms/algorithms.h"

namespace braid::algorithms {
namespace {

/// One step of a random walk.
class Walk {
 public:
  Walk(const Digraph& incoming, const Team& team)
      : graph_(incoming), team_(team), memory_(team.budget()) {}

  /// `arrays`: how many numbers the caller keeps for each vertex.
  Status prepare(std::size_t arrays) {
    BRAID_TRY(memory_.grow((((arrays + 2) * sizeof(double)) + 1) * graph_.size()));
    out_weights_.resize(graph_.size());
    sent_.resize(graph_.size());
    is_plain_.resize(graph_.size(), 1);
    for (Vertex vertex = 0; vertex < graph_.size(); ++vertex) {
      for (std::size_t arc = graph_.begin(vertex); arc < graph_.end(vertex); ++arc) {
        out_weights_[graph_.targets[arc]] += graph_.weight(arc);
        if (graph_.weight(arc) != 1) is_plain_[vertex] = 0;
      }
    }
    return Unit{};
  }
  bool is_dangling(Vertex vertex) const { return out_weights_[vertex] == 0; }

  /// Each vertex divides its score among its outgoing arcs.
  Status step(std::span<const double> scores, std::span<double> received) {
    for (Vertex vertex = 0; vertex < graph_.size(); ++vertex)
      sent_[vertex] = is_dangling(vertex) ? 0 : scores[vertex] * (1 / out_weights_[vertex]);
    return team_.run(graph_.size(), kPartVertices, [&](const Team::Part& part) -> Status {
      for (auto vertex = static_cast<Vertex>(part.begin); vertex < part.end; ++vertex)
        received[vertex] =
            is_plain_[vertex] != 0 ? plain_sum(vertex) : weighted_sum(vertex, scores);
      return Unit{};
    });
  }

 private:
  double plain_sum(Vertex vertex) const {
    double sum = 0;
    for (const Vertex from : graph_.neighbors(vertex)) sum += sent_[from];
    return sum;
  }
  double weighted_sum(Vertex vertex, std::span<const double> scores) const {
    double sum = 0;
    for (std::size_t arc = graph_.begin(vertex); arc < graph_.end(vertex); ++arc) {
      const Vertex from = graph_.targets[arc];
      const double weight = graph_.weights[arc];
      if (weight != 0) sum += scores[from] * (weight / out_weights_[from]);
    }
    return sum;
  }

  const Digraph& graph_;
  const Team& team_;
  datum::Reservation memory_;
  std::vector<double> out_weights_;
  /// Along an arc of weight 1.
  std::vector<double> sent_;
  /// Whether all of its incoming arcs weigh 1.
  std::vector<std::uint8_t> is_plain_;
};

}  // namespace

Result<std::vector<double>> page_rank(const Digraph& incoming, std::span<const double> restarts,
                                      const Options& options, const Team& team) {
  const Vertex size = incoming.size();
  if (size == 0) return std::vector<double>();
  Walk walk(incoming, team);
  BRAID_TRY(walk.prepare(2));
  std::vector<double> ranks(restarts.begin(), restarts.end());
  ranks.resize(size, 1.0 / size);
  std::vector<double> received(size);
  double change = 2;
  for (std::uint64_t round = 0; round < options.iterations_max && change >= options.tolerance;
       ++round) {
    double dangling = 0;
    for (Vertex vertex = 0; vertex < size; ++vertex) {
      if (walk.is_dangling(vertex)) dangling += ranks[vertex];
    }
    BRAID_TRY(walk.step(ranks, received));
    const double restarted = 1 - options.damping + (options.damping * dangling);
    const double shared = restarted / size;
    double measured = 0;
    for (Vertex vertex = 0; vertex < size; ++vertex) {
      const double rank = (restarts.empty() ? shared : restarted * restarts[vertex]) +
                          (options.damping * received[vertex]);
      measured += std::abs(rank - std::exchange(ranks[vertex], rank));
    }
    // In exact arithmetic the change shrinks at least by the damping factor. Applying that bound
    // ends the loop even if rounding errors exceed the tolerance.
    change = std::min(measured, change * options.damping);
  }
  return ranks;
}

// A score is the sum of what the vertex has received in each iteration. It passes on only what it
// has just received, and only if that exceeds the tolerance.
Result<Iterated<double>> additive_page_rank(const Digraph& incoming,
                                            std::span<const double> sources, const Options& options,
                                            const Team& team) {
  const Vertex size = incoming.size();
  Walk walk(incoming, team);
  BRAID_TRY(walk.prepare(3));
  std::vector<double> fresh(size, 1 - options.damping);
  for (std::size_t vertex = 0; vertex < sources.size(); ++vertex) fresh[vertex] *= sources[vertex];
  Iterated<double> out{fresh, 1, size == 0};
  std::vector<double> received(size);
  for (; out.iterations < options.iterations_max && !out.has_converged; ++out.iterations) {
    BRAID_TRY(walk.step(fresh, received));
    out.has_converged = true;
    for (Vertex vertex = 0; vertex < size; ++vertex) {
      const double gain = options.damping * received[vertex];
      out.values[vertex] += gain;
      fresh[vertex] = gain > options.tolerance ? gain : 0;
      out.has_converged = out.has_converged && fresh[vertex] == 0;
    }
  }
  return out;
}

}  // namespace braid::algorithms
