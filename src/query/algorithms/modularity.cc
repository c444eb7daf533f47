// SPDX-License-Identifier: Apache-2.0
#include "query/algorithms/modularity.h"

#include <algorithm>
#include <memory>
#include <numeric>
#include <optional>
#include <utility>

namespace braid::algorithms {
namespace {

/// The volume and the size of each community.
class Volumes {
 public:
  Volumes(std::span<const Vertex> communities, std::span<const double> degrees)
      : volumes_(communities.size()), sizes_(communities.size()) {
    for (std::size_t vertex = 0; vertex < communities.size(); ++vertex) {
      volumes_[communities[vertex]] += degrees[vertex];
      ++sizes_[communities[vertex]];
    }
    for (Vertex community = 0; community < sizes_.size(); ++community) {
      if (sizes_[community] == 0) unused_.push_back(community);
    }
  }

  double operator[](Vertex community) const { return volumes_[community]; }
  bool is_single(Vertex community) const { return sizes_[community] == 1; }
  /// Requires: some community is not single.
  Vertex take_unused() {
    const Vertex community = unused_.back();
    unused_.pop_back();
    return community;
  }
  void move(Vertex from, Vertex to, double degree) {
    volumes_[from] -= degree;
    volumes_[to] += degree;
    ++sizes_[to];
    if (--sizes_[from] == 0) unused_.push_back(from);
  }

 private:
  std::vector<double> volumes_;
  std::vector<Vertex> sizes_;
  std::vector<Vertex> unused_;
};

/// The vertices of a round come in random order, so their arcs are requested some steps ahead.
void prefetch_arcs(const Digraph& graph, std::span<const Vertex> round, std::size_t position) {
  constexpr std::size_t kAhead = 4;
  if (position + (2 * kAhead) >= round.size()) return;
  __builtin_prefetch(&graph.offsets[round[position + (2 * kAhead)]]);
  const std::size_t arc = graph.begin(round[position + kAhead]);
  __builtin_prefetch(graph.targets.data() + arc);
  __builtin_prefetch(graph.targets.data() + std::min(arc + 16, graph.targets.size()));
  if (graph.weights.empty()) return;
  for (const std::size_t step : {0U, 8U, 16U})
    __builtin_prefetch(graph.weights.data() + std::min(arc + step, graph.weights.size()));
}

Digraph concatenate(std::vector<Digraph>& parts) {
  std::size_t arcs = 0;
  for (const Digraph& part : parts) arcs += part.targets.size();
  Digraph all;
  all.targets.reserve(arcs);
  all.weights.reserve(arcs);
  for (Digraph& part : parts) {
    for (Vertex vertex = 0; vertex < part.size(); ++vertex)
      all.offsets.push_back(all.targets.size() + part.end(vertex));
    all.targets.insert(all.targets.end(), part.targets.begin(), part.targets.end());
    all.weights.insert(all.weights.end(), part.weights.begin(), part.weights.end());
    part = {};
  }
  return all;
}

}  // namespace

Digraph members_of(std::span<const Vertex> groups, Vertex count, std::span<const Vertex> vertices) {
  Digraph members;
  members.offsets.assign(std::size_t{count} + 1, 0);
  for (const Vertex group : groups) ++members.offsets[group + 1];
  std::partial_sum(members.offsets.begin(), members.offsets.end(), members.offsets.begin());
  std::vector<std::size_t> places = members.offsets;
  members.targets.resize(groups.size());
  for (const Vertex vertex : vertices) members.targets[places[groups[vertex]]++] = vertex;
  return members;
}

std::vector<std::int64_t> Hierarchy::offsets(std::int64_t used) const {
  std::vector<std::int64_t> out(levels.size());
  for (std::size_t level = levels.size() - 1; level-- > 0;) {
    out[level] = used;
    used += std::int64_t{std::ranges::max(levels[level])} + 1;
  }
  return out;
}

Status ContractedGraph::prepare() {
  constexpr std::size_t kVertexBytes = 80;
  const Digraph& graph = *graph_;
  array_bytes_ = (kVertexBytes + (team_.lanes() * GroupWeights::kGroupBytes)) * graph.size();
  BRAID_TRY(memory_.resize(array_bytes_));
  degrees_.resize(graph.size());
  BRAID_TRY(team_.run(graph.size(), kPartVertices, [&](const Team::Part& part) -> Status {
    for (auto vertex = static_cast<Vertex>(part.begin); vertex < part.end; ++vertex) {
      double degree = 0;
      for (std::size_t arc = graph.begin(vertex); arc < graph.end(vertex); ++arc)
        degree += graph.weight(arc) * (graph.targets[arc] == vertex ? 2 : 1);
      degrees_[vertex] = degree;
    }
    return Unit{};
  }));
  total_ = std::accumulate(degrees_.begin(), degrees_.end(), 0.0);
  return Unit{};
}

// Each move depends on those before it, so this runs on one thread. After the first round, a vertex
// is examined again only if a neighbor has moved.
Status ContractedGraph::move_vertices(std::vector<Vertex>& communities, bool may_isolate) const {
  // Relative to the degree. Smaller gains may be rounding errors, which could cause endless moves.
  constexpr double kGainMin = 1e-9;
  if (total_ == 0) return Unit{};
  const Digraph& graph = *graph_;
  Volumes volumes(communities, degrees_);
  GroupWeights links(graph.size());
  std::vector<Vertex> round = shuffled_vertices(graph.size(), options_.seed);
  std::vector<Vertex> next_round;
  std::vector<bool> is_queued(graph.size(), true);
  for (std::uint64_t rounds = 0; !round.empty() && rounds < options_.iterations_max; ++rounds) {
    for (std::size_t position = 0; position < round.size(); ++position) {
      prefetch_arcs(graph, round, position);
      const Vertex vertex = round[position];
      is_queued[vertex] = false;
      BRAID_TRY(team_.budget().step(1 + graph.degree(vertex)));
      links.clear();
      links.add_arcs(graph, vertex, communities);
      const double degree = degrees_[vertex];
      const double penalty = options_.resolution * (degree / total_);
      const Vertex own = communities[vertex];
      Vertex best = own;
      double best_gain =
          links.weight(own) - (penalty * (volumes[own] - degree)) + (kGainMin * degree);
      for (const Vertex community : links.groups()) {
        const double gain = links.weight(community) - (penalty * volumes[community]);
        if (gain <= best_gain) continue;
        best = community;
        best_gain = gain;
      }
      if (may_isolate && best_gain < 0 && !volumes.is_single(own)) best = volumes.take_unused();
      if (best == own) continue;
      volumes.move(own, best, degree);
      communities[vertex] = best;
      for (const Vertex neighbor : graph.neighbors(vertex)) {
        if (is_queued[neighbor] || communities[neighbor] == best) continue;
        is_queued[neighbor] = true;
        next_round.push_back(neighbor);
      }
    }
    round.swap(next_round);
    next_round.clear();
  }
  return Unit{};
}

// The arcs inside a group are dropped: they matter only for its degree.
Status ContractedGraph::contract(std::span<const Vertex> groups, Vertex count, Hierarchy& out) {
  constexpr std::size_t kArcBytes = sizeof(Vertex) + sizeof(double);
  const Digraph& graph = *graph_;
  std::vector<Vertex> order = all_vertices(graph.size());
  std::ranges::reverse(order);
  const Digraph members = members_of(groups, count, order);
  const std::size_t part_size =
      std::max<std::size_t>(1, std::uint64_t{count} * kPartVertices / graph.size());
  std::vector<Digraph> parts((count + part_size - 1) / part_size);
  std::vector<std::optional<datum::Reservation>> part_memory(parts.size());
  std::vector<std::unique_ptr<GroupWeights>> lanes(team_.lanes());
  BRAID_TRY(team_.run(count, part_size, [&](const Team::Part& part) -> Status {
    auto& links = lanes[part.lane];
    if (links == nullptr) links = std::make_unique<GroupWeights>(count);
    Digraph own;
    for (auto group = static_cast<Vertex>(part.begin); group < part.end; ++group) {
      links->clear();
      for (std::size_t at = members.begin(group); at < members.end(group); ++at) {
        prefetch_arcs(graph, members.targets, at);
        BRAID_TRY(part.budget.step(1 + graph.degree(members.targets[at])));
        links->add_arcs(graph, members.targets[at], groups);
      }
      for (const Vertex other : links->groups()) {
        if (other == group) continue;
        own.targets.push_back(other);
        own.weights.push_back(links->weight(other));
      }
      own.finish_vertex();
    }
    const std::size_t bytes = own.bytes() + (kArcBytes * own.targets.size());
    parts[part.begin / part_size] = std::move(own);
    return part_memory[part.begin / part_size].emplace(team_.budget()).grow(bytes);
  }));
  std::vector<double> volumes(count);
  for (Vertex vertex = 0; vertex < graph.size(); ++vertex)
    volumes[groups[vertex]] += degrees_[vertex];
  degrees_ = std::move(volumes);
  std::vector<Vertex> level = out.levels.empty() ? all_vertices(graph.size()) : out.levels.back();
  for (Vertex& group : level) group = groups[group];
  array_bytes_ += sizeof(Vertex) * level.size();
  contracted_ = {};
  contracted_ = concatenate(parts);
  graph_ = &contracted_;
  part_memory.clear();
  out.levels.push_back(std::move(level));
  out.modularities.push_back(modularity());
  return memory_.resize(array_bytes_ + contracted_.bytes());
}

void ContractedGraph::finish(Hierarchy& out) const {
  if (!out.levels.empty()) return;
  out.levels.push_back(all_vertices(graph_->size()));
  out.modularities.push_back(modularity());
}

double ContractedGraph::modularity() const {
  if (total_ == 0) return 0;
  double between = 0;
  double expected = 0;
  for (Vertex vertex = 0; vertex < graph_->size(); ++vertex) {
    for (std::size_t arc = graph_->begin(vertex); arc < graph_->end(vertex); ++arc)
      between += graph_->targets[arc] == vertex ? 0 : graph_->weight(arc);
    expected += (degrees_[vertex] / total_) * (degrees_[vertex] / total_);
  }
  return ((total_ - between) / total_) - (options_.resolution * expected);
}

}  // namespace braid::algorithms
