// SPDX-License-Identifier: Apache-2.0
// The Leiden method (Traag, Waltman and van Eck, 2019).
//
// Like Louvain, it moves vertices and then contracts the graph. But it does not contract a whole
// community. It first *refines* it: the members start alone, and join only groups to which they are
// linked. Those groups become the vertices of the next level, and start in their old community,
// which they can still leave. So each vertex of each level is a connected part of the graph. The
// method ends when every community is one such vertex.
//
// It starts from Louvain's result. That contracts the graph much faster, and leaves a partition for
// which one run of Leiden is about as good as two runs from single vertices.
#include <algorithm>
#include <cmath>
#include <memory>
#include <utility>

#include "query/algorithms/modularity.h"

namespace braid::algorithms {
namespace {

/// Divides each community. Different communities use different entries of the arrays, so each is
/// refined on any thread.
class Refinement {
 public:
  Refinement(const ContractedGraph& level, std::span<const Vertex> communities,
             const Options& options)
      : graph_(level.graph()),
        communities_(communities),
        options_(options),
        expected_(level.expected_weight()),
        groups_(all_vertices(graph_.size())),
        states_(graph_.size()) {
    for (Vertex vertex = 0; vertex < graph_.size(); ++vertex)
      states_[vertex].volume = level.degrees()[vertex];
  }

  Result<std::vector<Vertex>> run(Vertex count, const Team& team) && {
    BRAID_TRY(team.run(graph_.size(), kPartVertices, [&](const Team::Part& part) -> Status {
      for (auto vertex = static_cast<Vertex>(part.begin); vertex < part.end; ++vertex)
        states_[vertex].outward = weight_within_community(vertex);
      return Unit{};
    }));
    const Digraph members =
        members_of(communities_, count, shuffled_vertices(graph_.size(), ~options_.seed));
    const std::size_t part_size =
        std::max<std::size_t>(1, std::uint64_t{count} * kPartVertices / graph_.size());
    std::vector<std::unique_ptr<GroupWeights>> lanes(team.lanes());
    BRAID_TRY(team.run(count, part_size, [&](const Team::Part& part) -> Status {
      auto& links = lanes[part.lane];
      if (links == nullptr) links = std::make_unique<GroupWeights>(graph_.size());
      for (auto community = static_cast<Vertex>(part.begin); community < part.end; ++community) {
        double volume = 0;
        for (const Vertex member : members.neighbors(community)) volume += states_[member].volume;
        for (const Vertex member : members.neighbors(community)) {
          BRAID_TRY(part.budget.step(1 + graph_.degree(member)));
          if (states_[member].is_alone && is_well_connected(member, volume))
            join_a_group(member, volume, *links);
        }
      }
      return Unit{};
    }));
    return std::move(groups_);
  }

 private:
  /// Of the group that a vertex has founded.
  struct State {
    double volume = 0;
    /// The weight of its arcs to the rest of the community.
    double outward = 0;
    bool is_alone = true;
  };

  bool stays_in_community(Vertex vertex, std::size_t arc) const {
    const Vertex target = graph_.targets[arc];
    return communities_[target] == communities_[vertex] && target != vertex;
  }
  double weight_within_community(Vertex vertex) const {
    double sum = 0;
    for (std::size_t arc = graph_.begin(vertex); arc < graph_.end(vertex); ++arc)
      sum += stays_in_community(vertex, arc) ? graph_.weight(arc) : 0;
    return sum;
  }
  bool is_well_connected(Vertex group, double community_volume) const {
    const State& state = states_[group];
    return state.outward >= expected_ * state.volume * (community_volume - state.volume);
  }

  /// Chooses among the groups that would not lower the modularity, with a probability in proportion
  /// to exp(gain / theta).
  void join_a_group(Vertex vertex, double community_volume, GroupWeights& links) {
    constexpr double kExponentMin = -30;
    links.clear();
    for (std::size_t arc = graph_.begin(vertex); arc < graph_.end(vertex); ++arc) {
      if (stays_in_community(vertex, arc) && graph_.weight(arc) != 0)
        links.add(groups_[graph_.targets[arc]], graph_.weight(arc));
    }
    State& own = states_[vertex];
    const auto gain_of = [&](Vertex group) {
      if (!is_well_connected(group, community_volume)) return -1.0;
      return links.weight(group) - (expected_ * own.volume * states_[group].volume);
    };
    double best = -1;
    for (const Vertex group : links.groups()) best = std::max(best, gain_of(group));
    if (best < 0) return;
    Vertex chosen = vertex;
    double total = 0;
    for (const Vertex group : links.groups()) {
      const double gain = gain_of(group);
      const double exponent = gain == best ? 0 : (gain - best) / options_.theta;
      if (gain < 0 || exponent < kExponentMin) continue;
      const double likelihood = std::exp(exponent);
      total += likelihood;
      if (random_fraction(options_.seed, vertex, group) * total <= likelihood) chosen = group;
    }
    State& joined = states_[chosen];
    joined.outward += own.outward - (2 * links.weight(chosen));
    joined.volume += own.volume;
    joined.is_alone = own.is_alone = false;
    groups_[vertex] = chosen;
  }

  const Digraph& graph_;
  std::span<const Vertex> communities_;
  const Options& options_;
  double expected_;
  std::vector<Vertex> groups_;
  std::vector<State> states_;
};

/// The connected parts of the communities.
Result<std::vector<Vertex>> connected_parts(const Digraph& graph,
                                            std::span<const Vertex> communities, Budget& budget) {
  std::vector<Vertex> parts(graph.size(), kNoVertex);
  std::vector<Vertex> waiting;
  for (Vertex first = 0; first < graph.size(); ++first) {
    if (parts[first] != kNoVertex) continue;
    parts[first] = first;
    for (waiting = {first}; !waiting.empty();) {
      const Vertex vertex = waiting.back();
      waiting.pop_back();
      BRAID_TRY(budget.step(1 + graph.degree(vertex)));
      for (std::size_t arc = graph.begin(vertex); arc < graph.end(vertex); ++arc) {
        const Vertex other = graph.targets[arc];
        if (communities[other] == communities[first] && parts[other] == kNoVertex &&
            graph.weight(arc) != 0)
          parts[waiting.emplace_back(other)] = first;
      }
    }
  }
  return parts;
}

}  // namespace

Result<Hierarchy> leiden(const Digraph& graph, std::vector<Vertex> start, const Options& options,
                         const Team& team) {
  std::vector<Vertex> communities = std::move(start);
  if (communities.empty()) {
    Options unlimited = options;
    unlimited.levels_max = UINT64_MAX;
    BRAID_ASSIGN(Hierarchy first, louvain(graph, {}, unlimited, team));
    communities = std::move(first.levels.back());
  }
  ContractedGraph level(graph, options, team);
  BRAID_TRY(level.prepare());
  Hierarchy out;
  while (true) {
    const Vertex size = level.graph().size();
    BRAID_TRY(level.move_vertices(communities, /*may_isolate=*/true));
    const Vertex count = renumber_groups(communities);
    out.has_converged = count == size;
    if (out.has_converged || out.levels.size() == options.levels_max) break;
    std::vector<Vertex> groups = all_vertices(size);
    if (out.levels.size() + 1 < options.levels_max) {
      BRAID_ASSIGN(groups, Refinement(level, communities, options).run(count, team));
    }
    Vertex group_count = renumber_groups(groups);
    if (group_count == size) {
      BRAID_ASSIGN(groups, connected_parts(level.graph(), communities, team.budget()));
      group_count = renumber_groups(groups);
    }
    out.has_converged = group_count == size;
    if (out.has_converged) break;
    std::vector<Vertex> inherited(group_count);
    for (Vertex vertex = 0; vertex < size; ++vertex)
      inherited[groups[vertex]] = communities[vertex];
    communities = std::move(inherited);
    BRAID_TRY(level.contract(groups, group_count, out));
  }
  level.finish(out);
  return out;
}

}  // namespace braid::algorithms
