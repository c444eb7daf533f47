// SPDX-License-Identifier: Apache-2.0
#include "query/algorithms/edge_list.h"

#include <algorithm>
#include <numeric>
#include <utility>

namespace braid::algorithms {
namespace {

using algebra::Direction;

/// Calls `visit(from, to, weight)` for each arc.
template <class Visit>
Status for_each_arc(std::span<const EdgeList> lists, Folding::Loops loops, Budget& budget,
                    const Visit& visit) {
  constexpr std::size_t kEdgesPerPoll = 1U << 16U;
  for (const EdgeList& list : lists) {
    const bool is_forward = list.direction != Direction::incoming;
    const bool is_backward = list.direction != Direction::outgoing;
    for (std::size_t i = 0; i < list.edges.size(); ++i) {
      if (i % kEdgesPerPoll == 0) BRAID_TRY(budget.poll());
      const auto [source, target] = list.edges[i];
      const double weight = list.weights.empty() ? 1 : list.weights[i];
      if (source == target && loops != Folding::Loops::twice) {
        if (loops == Folding::Loops::once) visit(source, target, weight);
        continue;
      }
      if (is_forward) visit(source, target, weight);
      if (is_backward) visit(target, source, weight);
    }
  }
  return Unit{};
}

/// Returns the number of distinct targets. Sorting by weight too fixes the order of additions.
std::size_t sort_arcs(Digraph& graph, Vertex vertex,
                      std::vector<std::pair<Vertex, double>>& scratch) {
  const std::span targets(graph.targets.data() + graph.begin(vertex), graph.degree(vertex));
  if (std::ranges::adjacent_find(targets, std::greater_equal{}) == targets.end())
    return targets.size();
  if (graph.weights.empty()) {
    std::ranges::sort(targets);
  } else {
    const std::span weights(graph.weights.data() + graph.begin(vertex), targets.size());
    scratch.resize(targets.size());
    for (std::size_t i = 0; i < targets.size(); ++i) scratch[i] = {targets[i], weights[i]};
    std::ranges::sort(scratch);
    for (std::size_t i = 0; i < targets.size(); ++i) std::tie(targets[i], weights[i]) = scratch[i];
  }
  std::size_t distinct = 1;
  for (std::size_t i = 1; i < targets.size(); ++i)
    distinct += targets[i] != targets[i - 1] ? 1U : 0U;
  return distinct;
}

/// Writes one arc for each run of parallel ones. `out` has its offsets and room for the arcs.
void combine_arcs(const Digraph& graph, Vertex vertex, bool adds, Digraph& out) {
  std::size_t at = out.begin(vertex);
  for (std::size_t arc = graph.begin(vertex); arc < graph.end(vertex); ++at) {
    const Vertex target = graph.targets[arc];
    double weight = graph.weight(arc);
    for (++arc; arc < graph.end(vertex) && graph.targets[arc] == target; ++arc)
      weight += adds ? graph.weight(arc) : 0;
    out.targets[at] = target;
    if (!out.weights.empty()) out.weights[at] = weight;
  }
}

std::uint64_t digraph_bytes(Vertex size, std::size_t arcs, bool is_weighted) {
  return (sizeof(std::size_t) * size) +
         (arcs * (sizeof(Vertex) + (is_weighted ? sizeof(double) : 0)));
}

}  // namespace

Result<Digraph> fold(Vertex size, std::span<const EdgeList> lists, Folding folding,
                     const Team& team, datum::Reservation& memory) {
  Budget& budget = team.budget();
  const bool is_weighted = std::ranges::any_of(lists, [](const EdgeList& list) {
    return std::ranges::any_of(list.weights, [](double weight) { return weight != 1; });
  });
  datum::Reservation working(budget);
  BRAID_TRY(working.grow(sizeof(std::size_t) * size));
  Digraph all;
  all.offsets.assign(std::size_t{size} + 1, 0);
  BRAID_TRY(for_each_arc(lists, folding.loops, budget,
                         [&all](Vertex from, Vertex, double) { ++all.offsets[from + 1]; }));
  std::partial_sum(all.offsets.begin(), all.offsets.end(), all.offsets.begin());
  BRAID_TRY(working.grow(digraph_bytes(size, all.offsets.back(), is_weighted)));
  all.targets.resize(all.offsets.back());
  all.weights.resize(is_weighted ? all.offsets.back() : 0);
  std::vector<std::size_t> places = all.offsets;
  BRAID_TRY(for_each_arc(lists, folding.loops, budget, [&](Vertex from, Vertex to, double weight) {
    const std::size_t at = places[from]++;
    all.targets[at] = to;
    if (is_weighted) all.weights[at] = weight;
  }));
  Digraph combined;
  combined.offsets = std::move(places);
  combined.offsets[0] = 0;
  BRAID_TRY(team.run(size, kPartVertices, [&](const Team::Part& part) -> Status {
    std::vector<std::pair<Vertex, double>> scratch;
    for (std::size_t vertex = part.begin; vertex < part.end; ++vertex)
      combined.offsets[vertex + 1] = sort_arcs(all, static_cast<Vertex>(vertex), scratch);
    return Unit{};
  }));
  std::partial_sum(combined.offsets.begin(), combined.offsets.end(), combined.offsets.begin());
  const std::size_t arcs = combined.offsets.back();
  if (folding.parallel == Folding::Parallel::kept || arcs == all.targets.size()) {
    working.clear();
    BRAID_TRY(memory.grow(all.bytes()));
    return all;
  }
  const bool adds = folding.parallel == Folding::Parallel::added;
  BRAID_TRY(memory.grow(digraph_bytes(size, arcs, is_weighted || adds)));
  combined.targets.resize(arcs);
  combined.weights.resize(is_weighted || adds ? arcs : 0);
  BRAID_TRY(team.run(size, kPartVertices, [&](const Team::Part& part) -> Status {
    for (std::size_t vertex = part.begin; vertex < part.end; ++vertex)
      combine_arcs(all, static_cast<Vertex>(vertex), adds, combined);
    return Unit{};
  }));
  return combined;
}

}  // namespace braid::algorithms
